import { Group } from '@mantine/core';
import { mayChange, versionOf, type ConfigKey, type ConfigState, type Version } from '../../api/configs';
import { maxRows } from '../../api/queries';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatBytes } from '../../i18n/format';
import { HostAnchor } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Status } from '../../ui/status';
import { Ago, Hint, UserText } from '../../ui/text';
import { RollbackDialog, rollbackLabel } from './dialogs';
import { VersionDialog } from './VersionDialog';
import { describeVersion } from './words';

export function VersionChange(version: Version) {
  return (
    <Group gap="0 8px">
      <UserText text={describeVersion(version)} />
      {version.repeats && <Status tone="plain">{t('repeat')}</Status>}
    </Group>
  );
}

function scrollIfLinked(panel: HTMLElement | null) {
  if (location.hash === '#history') panel?.scrollIntoView();
}

export function History({ name, state: { history, summary } }: { name: ConfigKey; state: ConfigState }) {
  const isLive = ({ revision, gray }: Version) => versionOf(summary, gray?.name ?? '')?.revision === revision;
  const columns: Column<Version>[] = [
    {
      title: 'Revision',
      cell: (version) => (
        <Group gap="xs">
          {version.revision}
          {isLive(version) && <Status tone="good">{t('in use')}</Status>}
        </Group>
      ),
    },
    { title: 'Change', cell: (version) => <VersionChange {...version} /> },
    { title: 'Reason', cell: ({ reason }) => reason && <UserText text={reason} max={200} /> },
    {
      title: 'User',
      cell: ({ author }) => (
        <div>
          <UserText text={author.user ?? '–'} />
          <Hint>
            <HostAnchor address={author.address} />
          </Hint>
        </div>
      ),
    },
    { title: 'Size', cell: ({ deleted, bytes }) => !deleted && formatBytes(bytes) },
    { title: 'Time', cell: ({ time }) => <Ago time={time} /> },
    {
      title: 'Actions',
      width: 170,
      cell: (version) => (
        <Group className="one-line" gap={6}>
          <ChangeButton label={t('Diff')}>
            <VersionDialog name={name} version={version} />
          </ChangeButton>
          {summary && mayChange(summary) && !version.deleted && !isLive(version) && (
            <ChangeButton label={rollbackLabel(version)}>
              <RollbackDialog name={name} version={version} />
            </ChangeButton>
          )}
        </Group>
      ),
    },
  ];
  return (
    <div id="history" ref={scrollIfLinked} style={{ scrollMarginTop: 72 }}>
      <Panel
        title={t('History')}
        note={
          history.length >= maxRows &&
          `${t('Only the first {n} are shown.', { n: maxRows })} ${t('The command line and the API list the rest.')}`
        }
      >
        <DataTable
          rows={history}
          columns={columns}
          rowKey={({ revision }) => String(revision)}
          empty="No versions yet. Write a text above and publish it."
        />
      </Panel>
    </div>
  );
}
