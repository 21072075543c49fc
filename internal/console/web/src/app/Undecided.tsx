import { Button, Checkbox, Group, List, Stack } from '@mantine/core';
import { useState } from 'react';
import { api, withQuery, type Schemas } from '../api/client';
import { readNow } from '../api/present';
import { useApi } from '../api/queries';
import { useOffersAdministration } from '../api/session';
import { ChangeDialog, openDialog } from '../change/ChangeDialog';
import { t, type Message } from '../i18n';
import { Loaded, Notice } from '../ui/status';
import { Hint, UserText } from '../ui/text';
import { useAdministration } from './optionalLogin';

const questions: Record<Schemas['Question']['topic'], Message> = {
  accounts:
    "This node runs without --auth, but the variables of Nacos' image suggest that Nacos asked for logins. Set ROLLCALL_AUTH to true or false on all nodes, and restart them.",
  cluster:
    "This node runs alone, but the variables of Nacos' image suggest several servers. Each would have only a part of the instances. Set ROLLCALL_JOIN, or MODE=standalone for one node. rollcall doctor has the steps.",
};

const protections: Record<NonNullable<Schemas['Status']['protection']>, Message> = {
  listeners:
    'Empty-cluster protection is on: listeners keep their copies of configurations that the cluster lacks. It ends with a restore, or when an administrator turns it off.',
  reads:
    'Empty-cluster protection is on: configurations that the cluster lacks are unavailable, so clients keep their local copies. It ends with a restore or with rollcall configs import, or when an administrator turns it off.',
  import:
    "The cluster waits for an import of Nacos' configurations. Until an administrator turns off empty-cluster protection, clients cannot publish, and keep their local copies of what it lacks.",
};

/** The most configurations or listeners that the dialog names. */
const maxCopies = 10;

/** Says on every page what a node that replaced Nacos, or a cluster that has lost its data, still waits for. */
export function Undecided() {
  const { data: node } = useApi('/status');
  const admin = useOffersAdministration();
  const endWait = useAdministration(() => openDialog(<EndWaitDialog />));
  if (!node?.questions && !node?.protection) return;
  return (
    <Stack maw={1400} mx="auto" mb="md" gap="xs">
      {node.questions?.map(({ topic }) => (
        <Notice key={topic} tone="warn">
          {t(questions[topic])}
        </Notice>
      ))}
      {node.protection && (
        <Notice tone="warn">
          <Group gap="xs">
            {t(protections[node.protection])}
            {admin && (
              <Button size="xs" variant="default" onClick={endWait}>
                {t('Turn off protection')}
              </Button>
            )}
          </Group>
        </Notice>
      )}
    </Stack>
  );
}

function EndWaitDialog() {
  const hold = useApi('/configs/hold');
  const refused = hold.data?.refused ?? [];
  const [accepted, setAccepted] = useState(false);
  return (
    <ChangeDialog
      name="end-protection"
      action={t('Turn off protection')}
      title={t('Turn off protection')}
      subject={t('Configurations')}
      effect={t('From now on, clients delete their copies of configurations that the cluster lacks. This is final.')}
      danger
      invalid={!hold.data || (refused.length > 0 && !accepted)}
      isStored={async () => !(await readNow('/configs/hold')).protection}
      apply={(reason) => api.DELETE('/configs/hold', withQuery({ reason }))}
    >
      <Loaded query={hold}>{(held) => <Copies {...held} />}</Loaded>
      {refused.length > 0 && (
        <>
          <Notice tone="bad">
            {t(
              'These listeners are refused, and delete their copies once they are let in. Restore their accounts and permissions first:',
            )}{' '}
            <UserText text={refused.slice(0, maxCopies).join(', ')} max={600} />{' '}
            {refused.length > maxCopies && t('and {n} more', { n: refused.length - maxCopies })}
          </Notice>
          <Checkbox
            label={t('Turn it off although listeners are refused')}
            checked={accepted}
            onChange={(event) => setAccepted(event.currentTarget.checked)}
          />
        </>
      )}
    </ChangeDialog>
  );
}

function Copies({ copies, unanswered }: Schemas['ConfigHold']) {
  return (
    <>
      {copies.length === 0 ? (
        <Hint>{t('No connected client is known to listen to a configuration that only it has.')}</Hint>
      ) : (
        <Notice tone="warn">
          {t('Only clients have these configurations:')}
          <List size="sm">
            {copies.slice(0, maxCopies).map(({ namespace, group, dataId, address }) => (
              <List.Item key={`${namespace}/${group}/${dataId}`}>
                <UserText text={`${namespace}/${group}/${dataId}`} /> ({address})
              </List.Item>
            ))}
          </List>
          {copies.length > maxCopies && t('and {n} more', { n: copies.length - maxCopies })}
        </Notice>
      )}
      {unanswered && (
        <Notice tone="warn">{t('The clients of {nodes} are missing here.', { nodes: unanswered.join(', ') })}</Notice>
      )}
    </>
  );
}
