import { Checkbox, Group, TextInput } from '@mantine/core';
import { useState } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { useSnapshot } from '../../api/configs';
import { useNamespaceLabel } from '../../app/namespaces';
import { ChangeDialog } from '../../change/ChangeDialog';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { DataTable, type Column } from '../../ui/DataTable';
import { Loaded, Notice, Status } from '../../ui/status';
import { maxName, UserText } from '../../ui/text';

type Item = Schemas['ConfigImportItem'];

const outcomes = {
  updated: { label: 'overwrite', tone: 'warn' },
  skipped: { label: 'skip', tone: 'bad' },
  created: { label: 'create', tone: 'good' },
  unchanged: { label: 'unchanged', tone: 'plain' },
} as const;

const order = Object.keys(outcomes) as Item['outcome'][];

const columns: Column<Item>[] = [
  { title: 'Name', cell: ({ name }) => <UserText text={name} max={maxName} /> },
  { title: 'Plan', cell: ({ outcome }) => <Status tone={outcomes[outcome].tone}>{t(outcomes[outcome].label)}</Status> },
  { title: 'Reason', cell: ({ reason }) => <UserText text={reason} max={maxName} /> },
];

/** Imports a zip in Nacos' format, after showing what the server would do with it. */
export function ImportDialog({ namespace }: { namespace: string }) {
  const [chosen, setChosen] = useState<{ file?: File; count: number }>({ count: 0 });
  const [overwrite, setOverwrite] = useState(false);
  const [force, setForce] = useState(false);
  const send = (query: { dryRun?: boolean; reason?: string }) =>
    bodyOf(
      api.POST('/configs/import', {
        ...withQuery({ namespace, overwrite, force, ...query }),
        headers: { 'Content-Type': 'application/octet-stream' },
        body: '',
        bodySerializer: () => chosen.file,
      }),
    );
  const plan = useSnapshot(['import', chosen.count, overwrite, force], async () =>
    chosen.file ? send({ dryRun: true }) : null,
  );
  return (
    <ChangeDialog
      wide
      action={t('Import')}
      subject={useNamespaceLabel()(namespace)}
      invalid={!plan.data?.entries}
      apply={(reason) => send({ reason })}
    >
      <TextInput
        type="file"
        accept=".zip"
        label={t('Zip file from Nacos or rollcall')}
        variant="unstyled"
        data-autofocus
        onChange={({ target }) => setChosen({ file: target.files?.[0], count: chosen.count + 1 })}
      />
      <Checkbox
        label={t('Overwrite configurations that exist and differ')}
        checked={overwrite}
        onChange={({ target }) => setOverwrite(target.checked)}
      />
      <Checkbox label={t('Accept syntax errors')} checked={force} onChange={({ target }) => setForce(target.checked)} />
      <Loaded query={plan}>{(planned) => planned && <Plan {...planned} />}</Loaded>
    </ChangeDialog>
  );
}

function Plan({ items, entries }: Schemas['ConfigImport']) {
  const groups = order.map((outcome) => ({ ...outcomes[outcome], of: items.filter((i) => i.outcome === outcome) }));
  const rows = groups.flatMap(({ of }) => of);
  return (
    <>
      <Group gap="xs">
        {groups.map(
          ({ label, tone, of }) =>
            of.length > 0 && <Status key={label} tone={tone}>{`${t(label)}: ${formatCount(of.length)}`}</Status>,
        )}
      </Group>
      {entries > 1 && (
        <Notice tone="warn">{t('This import takes {n} steps. If one fails, import again.', { n: entries })}</Notice>
      )}
      <div className="panel" tabIndex={0} style={{ maxHeight: '32dvh', overflowY: 'auto' }}>
        <DataTable rows={rows} columns={columns} rowKey={({ name, outcome }) => outcome + name} />
      </div>
    </>
  );
}
