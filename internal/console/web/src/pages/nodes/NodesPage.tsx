import { Button, Group, Stack } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { api, bodyOf, serverNow, withQuery, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { useOffersAdministration } from '../../api/session';
import { useAdministration } from '../../app/optionalLogin';
import { basisOf, type Condition } from '../../change/basis';
import { ConfirmButton } from '../../change/ChangeButton';
import type { Column } from '../../ui/DataTable';
import { saveFile } from '../../ui/download';
import { Page, Panel } from '../../ui/layout';
import { ListPanel } from '../../ui/ListPanel';
import { ErrorNotice, Notice } from '../../ui/status';
import { Captioned, UserText } from '../../ui/text';
import { Mirrors } from '../namespaces/Mirrors';
import { ClusterPicture, NodeState } from './ClusterPicture';
import { t } from './words';

type Member = Schemas['Member'];

const gibibytes = (bytes: number) => `${(bytes / 2 ** 30).toFixed(1)} GiB`;

function columnsOf(nodes: Schemas['Status'][], admin: boolean): Column<Member>[] {
  const reported = (cell: (node: Schemas['Status']) => ReactNode) => (member: Member) => {
    const node = nodes.find(({ id }) => id === member.id);
    return node ? cell(node) : '–';
  };
  return [
    { title: 'Node', cell: ({ id, peerAddress }) => <Captioned text={id} caption={peerAddress} /> },
    {
      title: 'Status',
      cell: (member) => (member.reachable ? reported((node) => <NodeState node={node} />)(member) : <NodeState />),
    },
    { title: 'Membership', cell: ({ state }) => t(state) },
    {
      title: 'Raft',
      cell: reported(({ applied, term: n, snapshot }) => (
        <Captioned
          text={t('index {n}', { n: applied })}
          caption={`${t('term {n}', { n })} · ${t('snapshot {n}', { n: snapshot })}`}
        />
      )),
    },
    { title: 'Lag', cell: reported(({ lagMs, notReady }) => <Captioned text={`${lagMs} ms`} caption={notReady} />) },
    { title: 'Free disk', cell: reported(({ freeDiskBytes }) => gibibytes(freeDiskBytes)) },
    { title: 'Version', cell: ({ version }) => <UserText text={version} max={20} /> },
    { title: 'Actions', width: 230, hidden: !admin, cell: (member) => <Actions {...member} /> },
  ];
}

export function NodesPage() {
  const admin = useOffersAdministration();
  const members = useApi('/members');
  const cluster = useApi('/cluster').data;
  const quorum = members.data?.quorum;
  return (
    <Page title={t('Nodes')}>
      {quorum && (
        <Notice tone={quorum.healthy === quorum.voters ? 'good' : quorum.healthy >= quorum.needed ? 'warn' : 'bad'}>
          {t('Healthy voters: {healthy} of {voters}. A majority needs {needed}.', quorum)}
        </Notice>
      )}
      <ListPanel
        title={t('Members')}
        query={members}
        columns={columnsOf(cluster?.nodes ?? [], admin)}
        rowKey={({ id }) => id}
      />
      <Mirrors />
      {cluster && <ClusterPicture {...cluster} />}
      {admin && <Backup />}
    </Page>
  );
}

function Actions(member: Member) {
  const { id, state, leader, voter, healthy } = member;
  const post =
    (path: '/members/allow' | '/members/remove' | '/members/transfer-leader') =>
    (reason: string, condition: Condition) =>
      api.POST(path, { ...withQuery({ id, reason }), ...condition });
  const read = async () => (await bodyOf(api.GET('/members'))).items.find((other) => other.id === id);
  const basis = (isMine: (present?: Member) => boolean) =>
    basisOf<Member>({
      seen: member,
      read,
      values: (present) => ({ [t('Membership')]: t(present.state), [t('Address')]: present.peerAddress }),
      tag: ({ revision }) => revision || undefined,
      isMine,
    });
  if (state === 'removed')
    return (
      <ConfirmButton
        name="allow-member"
        administration
        action={t('Allow back')}
        subject={id}
        basis={basis((present) => present?.state !== 'removed')}
        apply={post('/members/allow')}
      />
    );
  return (
    <Group gap={6}>
      <ConfirmButton
        name="remove-member"
        administration
        action={t('Remove')}
        subject={id}
        effect={t('The node leaves the cluster and cannot join until it is allowed back.')}
        danger
        basis={basis((present) => present?.state === 'removed')}
        apply={post('/members/remove')}
      />
      {voter && healthy && !leader && (
        <ConfirmButton
          name="make-leader"
          administration
          action={t('Make leader')}
          subject={id}
          isStored={async () => Boolean((await read())?.leader)}
          apply={post('/members/transfer-leader')}
        />
      )}
    </Group>
  );
}

/** A plain link would not do: it cannot send the header that the login cookie needs. */
async function downloadBackup() {
  const backup = await bodyOf(api.GET('/backup', { parseAs: 'blob' }));
  const name = `rollcall-${new Date(serverNow()).toISOString().replace(/[-:]|\.\d+/g, '')}.rcbak`;
  saveFile(name, backup);
}

function Backup() {
  const backup = useMutation({ mutationFn: downloadBackup });
  const download = useAdministration(() => backup.mutate());
  return (
    <Panel title={t('Backup')}>
      <Stack p="md" align="start">
        {t('One file with the whole registry. Restore it with rollcall backup restore.')}
        <Notice tone="warn">
          {t(
            'The file is not encrypted. It holds every configuration with its secrets, the password hashes, and the key that signs in as anybody.',
          )}
        </Notice>
        <ErrorNotice error={backup.error} />
        <Button loading={backup.isPending} onClick={download}>
          {t('Download backup')}
        </Button>
      </Stack>
    </Panel>
  );
}
