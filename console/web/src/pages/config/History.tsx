import { Group } from '@mantine/core';
import { versionOf, type ConfigKey, type ConfigState, type Version } from '../../api/configs';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatBytes } from '../../i18n/format';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Status } from '../../ui/status';
import { Ago, UserText } from '../../ui/text';
import { RollbackDialog, VersionDialog } from './dialogs';

function describe({ gray, deleted, replaces }: Version) {
  if (gray) return t(deleted ? 'Gray release {name} ended' : 'Gray content {name}', { name: gray.name });
  return t(deleted ? 'Deleted' : replaces ? 'Published' : 'Created');
}

export function History({ name, state: { history, summary } }: { name: ConfigKey; state: ConfigState }) {
  const isLive = ({ revision, gray }: Version) => versionOf(summary, gray?.name ?? '')?.revision === revision;
  // A new gray content takes the place of the formal one for its clients.
  const before = ({ revision, replaces }: Version) =>
    history.find((other) => (replaces ? other.revision === replaces : other.revision < revision && !other.gray));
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
    { title: 'Change', cell: (version) => <UserText text={describe(version)} /> },
    { title: 'User', cell: ({ author }) => <UserText text={author.user ?? '–'} /> },
    { title: 'Address', cell: ({ author }) => <UserText text={author.address} /> },
    { title: 'Size', cell: ({ deleted, bytes }) => !deleted && formatBytes(bytes) },
    { title: 'Time', cell: ({ time }) => <Ago time={time} /> },
    {
      title: 'Actions',
      width: 170,
      cell: (version) => (
        <Group className="one-line" gap={6}>
          <ChangeButton label={t('Diff')}>
            <VersionDialog name={name} version={version} before={before(version)} />
          </ChangeButton>
          {summary?.writable && !version.deleted && !isLive(version) && (
            <ChangeButton label={t('Roll back')}>
              <RollbackDialog name={name} version={version} />
            </ChangeButton>
          )}
        </Group>
      ),
    },
  ];
  return (
    <Panel title={t('History')}>
      <DataTable rows={history} columns={columns} rowKey={({ revision }) => String(revision)} />
    </Panel>
  );
}
