import { Anchor, Group } from '@mantine/core';
import { useState } from 'react';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Notice, Status } from '../../ui/status';
import { Ago, Captioned, Hint, UserText } from '../../ui/text';
import { authorOf } from '../config/words';
import type { Draft } from './review';
import { goneText, summaryOf, t } from './words';

const isApproved = ({ decision }: Draft) => decision!.outcome === 'approved';

const columns: Column<Draft>[] = [
  { title: 'Draft', width: 110, cell: ({ id }) => t('Draft {id}', { id }) },
  { title: 'Change', brief: true, cell: (draft) => <Captioned text={summaryOf(draft)} caption={draft.reason} /> },
  {
    title: 'Status',
    brief: true,
    width: 110,
    cell: (draft) =>
      isApproved(draft) ? <Status tone="good">{t('approved')}</Status> : <Status tone="warn">{t('discarded')}</Status>,
  },
  { title: 'User', brief: true, cell: ({ decision }) => <UserText text={authorOf({ author: decision!.by })} /> },
  { title: 'Reason', cell: ({ decision }) => <UserText text={decision!.reason} max={1024} /> },
  { title: 'Time', brief: true, width: 90, cell: ({ decision }) => <Ago time={decision!.time} /> },
];

/** What became of the caller's drafts: a line for the last decision, which opens the list of all. */
export function Decided({ drafts }: { drafts: Draft[] }) {
  const [open, setOpen] = useState(false);
  const rows = drafts.toReversed().sort((a, b) => Date.parse(b.decision!.time) - Date.parse(a.decision!.time));
  const last = rows[0]!;
  return (
    <>
      <Notice tone={isApproved(last) ? 'plain' : 'warn'}>
        <Group gap="0 12px">
          <UserText text={`${summaryOf(last)}: ${goneText(last.id, last)}`} max={1400} />
          <Hint>
            <Ago time={last.decision!.time} />
          </Hint>
          {rows.length > 1 && (
            <Anchor
              component="button"
              c="inherit"
              inherit
              underline="always"
              aria-expanded={open}
              onClick={() => setOpen(!open)}
            >
              {t('Decided drafts: {n}', { n: rows.length })}
            </Anchor>
          )}
        </Group>
      </Notice>
      {open && (
        <Panel title={t('Decided drafts: {n}', { n: rows.length })}>
          <DataTable rows={rows} columns={columns} rowKey={({ id }) => String(id)} />
        </Panel>
      )}
    </>
  );
}
