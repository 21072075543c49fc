import { Checkbox, List } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { t } from '../../i18n';
import { formatAddress } from '../../i18n/format';
import { maxName, UserText } from '../../ui/text';
import { instanceId, overrideChange, sameInstance } from './override';

type Instance = Schemas['Instance'];

const nameOf = (instance: Instance) => `${instance.group} / ${instance.service} ${formatAddress(instance)}`;

/** Runs a step for each item, also after a failure, and then throws an error that names every failure. */
async function each<Item extends { instance: Instance }, Result>(items: Item[], step: (item: Item) => Promise<Result>) {
  const results: Result[] = [];
  const failures: string[] = [];
  for (const item of items) {
    try {
      results.push(await step(item));
    } catch (error) {
      failures.push(`${nameOf(item.instance)}: ${(error as Error).message}`);
    }
  }
  if (failures.length === 0) return results;
  throw new Error(
    `${t('Changed: {n} of {total}.', { n: results.length, total: items.length })} ${failures.join('; ')}`,
  );
}

/**
 * A change of an instance's override, with a field that extends it to the other instances at its address in the
 * namespace. The change leaves out those for which fieldsOf returns nothing.
 */
export function useWholeAddress(instance: Instance, fieldsOf: (instance: Instance) => Schemas['OverrideSpec'] | false) {
  const [whole, setWhole] = useInputState(false);
  const { namespace, ip } = instance;
  const found = useApi('/instances', { namespace, ip, limit: maxRows }).data?.items ?? [];
  const others = found.filter((other) => !sameInstance(other, instance) && fieldsOf(other));
  const own = overrideChange(instance, fieldsOf(instance) || {});
  // After a partial failure the dialog stays open, and goes on with what is left.
  const present = found.find((other) => sameInstance(other, instance)) ?? instance;
  const changes = [present, ...others].flatMap((one) => {
    const fields = fieldsOf(one);
    return fields ? [{ instance: one, ...overrideChange(one, fields) }] : [];
  });
  type Undo = () => Promise<unknown>;
  const applyOne = async (change: typeof own, reason: string): Promise<Undo> => {
    const result = await change.apply(reason);
    return () => change.undo(result);
  };
  const applyAll = async (reason: string): Promise<Undo> => {
    const done = await each(changes, async (change) => ({ ...change, back: await applyOne(change, reason) }));
    return () => each(done, ({ back }) => back());
  };
  return {
    change: {
      subject: whole ? ip : own.subject,
      apply: (reason: string) => (whole ? applyAll(reason) : applyOne(own, reason)),
      undo: (back: Undo) => back(),
    },
    field: (others.length > 0 || whole) && (
      <>
        <Checkbox
          label={t('Also the other instances at {ip} in this namespace: {n}', { ip, n: others.length })}
          checked={whole}
          onChange={setWhole}
        />
        {whole && (
          <List size="sm">
            {changes.map(({ instance: one }) => (
              <List.Item key={instanceId(one)}>
                <UserText text={nameOf(one)} max={maxName} />
              </List.Item>
            ))}
          </List>
        )}
      </>
    ),
  };
}
