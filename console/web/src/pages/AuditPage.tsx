import { Alert, Group } from '@mantine/core';
import type { Schemas } from '../api/client';
import { useApi } from '../api/queries';
import { useNamespaceLabel } from '../app/namespaces';
import { t } from '../i18n';
import type { Column } from '../ui/DataTable';
import { SearchFilter, useSearchText } from '../ui/filters';
import { Page } from '../ui/layout';
import { ListPanel } from '../ui/ListPanel';
import { Status } from '../ui/status';
import { Ago, Captioned } from '../ui/text';

type Entry = Schemas['AuditRecord'];

const tones = { ok: 'good', refused: 'bad', unknown: 'warn' } as const;

/** A target begins with the id of its namespace, if it has one. */
function Change({ action, target = '' }: Entry) {
  const label = useNamespaceLabel();
  const id = /^(namespace|quota)\./.test(action) ? /^\S+/ : /^[^/\s]+(?=\/)/;
  return <Captioned text={action} caption={target.replace(id, label)} />;
}

const columns: Column<Entry>[] = [
  { title: 'Time', cell: ({ time }) => <Ago time={time} /> },
  { title: 'User', width: 140, cell: ({ user, address }) => <Captioned text={user} caption={address} /> },
  { title: 'Change', cell: (entry) => <Change {...entry} /> },
  { title: 'Reason', cell: ({ reason, error }) => <Captioned text={reason} caption={error} /> },
  { title: 'Status', cell: ({ outcome }) => <Status tone={tones[outcome]}>{t(outcome)}</Status> },
];

export function AuditPage() {
  const records = useApi('/audit', { q: useSearchText('q'), limit: 200 });
  return (
    <Page title={t('Audit log')} subtitle={t('Who changed what, and why.')}>
      <Group>
        <SearchFilter name="q" label={t('Search')} />
      </Group>
      {records.data?.unanswered && (
        <Alert color="yellow">
          {t('The records of these nodes are missing, as they do not answer:')} {records.data.unanswered.join(', ')}
        </Alert>
      )}
      <ListPanel title={t('Recent changes')} query={records} columns={columns} rowKey={JSON.stringify} />
    </Page>
  );
}
