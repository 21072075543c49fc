// Every write rests on what its dialog has shown. This file compares that with the present state, and pins the write to it.
import { Table } from '@mantine/core';
import { useRef } from 'react';
import { ApiError, changedMeanwhile } from '../api/client';
import { refresh } from '../api/queries';
import { t } from '../i18n';
import { UserText } from '../ui/text';
import type { Report } from './announce';
import type { Change } from './attempt';

/** Request options that make the node refuse a write if its target has changed since it was read. */
export type Condition = { headers?: { 'If-Match': string } };

/** Values by their labels. */
export type Shown = Record<string, string | number | boolean | undefined>;

export interface Basis<Thing> {
  /** As the dialog first showed it. Absent for a creation. */
  seen?: Thing;
  /** Tells targets apart, where the fields choose one. */
  key?: string;
  /** Reads it as it is now; undefined if it does not exist. */
  read(): Promise<Thing | undefined>;
  /** What the person must have seen, by its label. */
  values(thing: Thing): Shown;
  /** Undefined if the route takes no condition, or the node is too old. */
  tag?(thing: Thing): number | undefined;
  /** Whether it is as this change leaves it. */
  isMine(thing: Thing | undefined): boolean | Report | Promise<boolean>;
  /** Why a creation cannot go on. */
  taken?(thing: Thing): string;
  /** After a conflict: lets the fields that were not edited follow the other change. */
  rebase?(present: Thing, before: Thing): void;
  /** Undoes the change. */
  restore?(before: Thing, condition: Condition): Promise<unknown>;
}

/** Infers the type of the thing. */
export const basisOf = <Thing,>(basis: Basis<Thing>): Basis<unknown> => basis;

export interface BasedChange<Result> extends Omit<Change<Result>, 'apply'> {
  apply: (reason: string, condition: Condition) => Promise<Result>;
  /** Takes the place of isStored and reread. */
  basis?: Basis<unknown>;
}

/** A node of 1.4.0 refuses most conditions, and has then changed nothing. The comparison before has to do. */
async function sendIf<Result>(tag: number | undefined, send: (condition: Condition) => Promise<Result>) {
  if (tag === undefined) return send({});
  try {
    return await send({ headers: { 'If-Match': `"${tag}"` } });
  } catch (error) {
    if (error instanceof ApiError && error.refusal?.field === 'If-Match') return send({});
    throw error;
  }
}

/** Makes a change rest on its basis, if it has one. */
export function useBasis<Result>(change: BasedChange<Result>): Change<Result> & { undo?: () => Promise<undefined> } {
  const { basis, apply } = change;
  const bases = useRef(new Map<string | undefined, unknown>()).current;
  if (!basis) return { ...change, apply: (reason) => apply(reason, {}) };
  if (!bases.has(basis.key)) bases.set(basis.key, basis.seen);
  const base = () => bases.get(basis.key);
  const textOf = (thing: unknown) => thing && JSON.stringify(basis.values(thing));
  const tagOf = (thing: unknown) => (thing ? basis.tag?.(thing) : basis.tag && 0);
  const undo = async () => {
    const present = await basis.read();
    if (textOf(present) === textOf(base())) return undefined; // by an attempt whose response was lost
    if (!(await basis.isMine(present)))
      throw new Error(t('Someone else has changed this since, so it was not undone.'));
    await sendIf(tagOf(present), (condition) => basis.restore!(base(), condition));
    return undefined;
  };
  return {
    async apply(reason) {
      const present = await basis.read();
      if (textOf(present) !== textOf(base())) throw new ApiError(changedMeanwhile(), 412);
      return sendIf(tagOf(present), (condition) => apply(reason, condition));
    },
    isStored: async () => basis.isMine(await basis.read()),
    async reread() {
      const before = base();
      const [present] = await Promise.all([basis.read(), refresh()]);
      if (!present) throw new Error(before ? t('Someone else has deleted this meanwhile.') : changedMeanwhile());
      if (!before) throw new Error(basis.taken?.(present) ?? changedMeanwhile());
      bases.set(basis.key, present);
      basis.rebase?.(present, before);
      return <Differences before={basis.values(before)} present={basis.values(present)} />;
    },
    undo: basis.restore && undo,
  };
}

function Differences({ before, present }: Record<'before' | 'present', Shown>) {
  const textOf = (value: Shown[string]) => String(value ?? '') || '–';
  const labels = Object.keys({ ...before, ...present }).filter(
    (label) => JSON.stringify(before[label]) !== JSON.stringify(present[label]),
  );
  const cell = (text: string) => (
    <Table.Td style={{ overflowWrap: 'anywhere' }}>
      <UserText text={text} max={600} />
    </Table.Td>
  );
  if (labels.length === 0) return null;
  return (
    <Table>
      <Table.Thead>
        <Table.Tr>
          <Table.Td />
          <Table.Th>{t('You saw')}</Table.Th>
          <Table.Th>{t('Now')}</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {labels.map((label) => (
          <Table.Tr key={label}>
            {cell(label)}
            {cell(textOf(before[label]))}
            {cell(textOf(present[label]))}
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  );
}
