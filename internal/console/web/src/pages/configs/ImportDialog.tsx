import { Checkbox, TextInput } from '@mantine/core';
import { useState } from 'react';
import { api, bodyOf, withQuery, type Routes } from '../../api/client';
import { useNamespaceLabel } from '../../app/namespaces';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';
import { PlanDialog } from '../../plan/PlanDialog';
import { usePlanner, type Plan } from '../../plan/planner';
import { stopping } from '../../plan/steps';

type Query = NonNullable<Routes['/configs/import']['post']['parameters']['query']>;

async function planImport(file: File, options: Query): Promise<Plan> {
  const send = (query: Query) =>
    bodyOf(
      api.POST('/configs/import', {
        ...withQuery({ ...options, ...query }),
        querySerializer: { array: { style: 'form', explode: false } },
        headers: { 'Content-Type': 'application/octet-stream' },
        body: '',
        bodySerializer: () => file,
      }),
    );
  const dryRun = { dryRun: true, allow: stopping };
  const { items, namespace, asOf, entries, ...rest } = await send(dryRun);
  const read = async (show: string) => {
    const item = (await send({ ...dryRun, show })).items.find(({ name, step }) => step && name === show);
    return { content: item?.content ?? '', attributes: item?.step?.attributes };
  };
  return {
    ...rest,
    namespaces: [namespace],
    entries: items.map((item) => ({
      ...item,
      read: item.step && !item.step.hidden && item.outcome !== 'unchanged' ? () => read(item.name) : undefined,
    })),
    writes: entries,
    commit: async (_, allow, reason) =>
      (await send({ asOf, allow: allow.length > 0 ? allow : undefined, reason })).items,
  };
}

/** Imports a zip in Nacos' format, after showing what the server would do with it. */
export function ImportDialog({ namespace }: { namespace: string }) {
  const [{ file, count }, setChosen] = useState<{ file?: File; count: number }>({ count: 0 });
  const [overwrite, setOverwrite] = useState(false);
  const [force, setForce] = useState(false);
  const label = useNamespaceLabel()(namespace);
  const options = { namespace, overwrite, force };
  const planner = usePlanner([count, options], async () => (file ? planImport(file, options) : null));
  const choose = (next?: File) => {
    setChosen({ file: next, count: count + 1 });
    // The ticks were given for the file before.
    if (!file) return;
    setOverwrite(false);
    setForce(false);
  };
  return (
    <PlanDialog
      name="import"
      list
      action={t('Import')}
      subject={label}
      title={t('Import into namespace {name}', { name: revealControls(label) })}
      planner={planner}
    >
      <TextInput
        type="file"
        accept=".zip"
        label={t('Zip file from Nacos or rollcall')}
        variant="unstyled"
        data-autofocus
        onChange={({ target }) => choose(target.files?.[0])}
      />
      <Checkbox
        label={t('Overwrite configurations that exist and differ')}
        checked={overwrite}
        onChange={({ target }) => setOverwrite(target.checked)}
      />
      <Checkbox label={t('Accept syntax errors')} checked={force} onChange={({ target }) => setForce(target.checked)} />
    </PlanDialog>
  );
}
