import { Box, Stack } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { formatTime } from '../../i18n/format';
import { Hint, UserText } from '../../ui/text';
import { t } from './words';

/** A record may list the metadata of many instances. */
const maxText = 2048;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(', ');
  if (isObject(value)) return Object.values(value).map(textOf).join(' ');
  return typeof value === 'string' ? value : (JSON.stringify(value ?? undefined) ?? '');
}

/** The texts in a value by their paths, such as metadata.zone. That of a plain value is empty. */
function fieldsOf(value: unknown, path: string[] = []): [string, string][] {
  if (!isObject(value) || Array.isArray(value)) return [[path.join('.'), textOf(value)]];
  return Object.entries(value).flatMap(([name, inner]) => fieldsOf(inner, [...path, name]));
}

/** The fields that differ, or all if none does. A change that was not accepted has no new values. */
function rowsOf({ old, new: next, outcome }: Schemas['AuditRecord']) {
  const before = new Map(fieldsOf(old));
  const after = new Map(fieldsOf(next));
  const rows = [...new Set([...before.keys(), ...after.keys()])]
    .map((field) => ({ field, before: before.get(field) ?? '', after: after.get(field) ?? '' }))
    .filter(({ before, after }) => before || after);
  const changed = rows.filter(({ before, after }) => before !== after);
  return outcome === 'ok' && changed.length > 0 ? changed : rows;
}

function Line({ label, text }: { label: string; text?: string }) {
  return (
    <div>
      <Box component="span" c="dimmed">
        {label}
      </Box>{' '}
      <UserText text={text || '–'} max={maxText} />
    </div>
  );
}

/** Opens with all that a record has. The node has left the secrets out. */
export function Values(record: Schemas['AuditRecord']) {
  const { reason, time, node, request, agent, outcome } = record;
  return (
    <details>
      <Box component="summary" fz="xs" c="dimmed" py={4} style={{ cursor: 'pointer' }}>
        {t('Old and new values')}
      </Box>
      <Stack gap={6} fz="xs" py={4}>
        {rowsOf(record).map(({ field, before, after }) => (
          <div key={field}>
            <b>
              <UserText text={field || t('Value')} />
            </b>
            <Line label={t('Old:')} text={before} />
            {outcome === 'ok' && <Line label={t('New:')} text={after} />}
          </div>
        ))}
        {record.old === undefined && record.new === undefined && <Hint>{t('This record has no values.')}</Hint>}
        {reason && <Line label={t('Reason:')} text={reason} />}
        <Hint>
          <UserText text={[formatTime(time), node, request, agent].filter(Boolean).join(' · ')} max={maxText} />
        </Hint>
      </Stack>
    </details>
  );
}
