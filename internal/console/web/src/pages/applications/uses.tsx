import { Group } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { defaultGroup, serviceLink } from '../../app/location';
import { t, type Message } from '../../i18n';
import { DataTable, type Column } from '../../ui/DataTable';
import { ProblemStatus } from '../../ui/problems';
import { ServiceAnchor } from '../../ui/registry';
import { Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { SourceOf } from '../service/borrowed';

type Use = Schemas['ServiceUse'];

interface Props {
  uses: Use[];
  /** What a use counts. */
  counted: 'Instances' | 'Clients';
  empty: Message;
}

/** The services that an application provides or subscribes to, those with a problem first. */
export function UseTable({ uses, counted, empty }: Props) {
  const columns: Column<Use>[] = [
    {
      title: 'Service',
      sortBy: ({ service }) => service,
      cell: (use) => (
        <Group gap="0 8px">
          <ServiceAnchor of={use} />
          <Hint>{use.group !== defaultGroup && <UserText text={use.group} />}</Hint>
        </Group>
      ),
    },
    { title: counted, brief: 'titled', sortBy: ({ count }) => count, cell: ({ count }) => count },
    {
      title: 'Available',
      brief: 'titled',
      sortBy: ({ serving }) => serving,
      cell: (use) => (
        <span>
          {use.serving}
          <SourceOf name={use} />
        </span>
      ),
    },
    {
      title: 'Status',
      brief: true,
      cell: ({ problem, serving }) =>
        problem ? (
          <ProblemStatus kind={problem} />
        ) : (
          <Status tone={serving > 0 ? 'good' : 'plain'}>{serving > 0 ? t('available') : t('none available')}</Status>
        ),
    },
  ];
  const rows = uses.toSorted((a, b) => Number(!a.problem) - Number(!b.problem));
  return <DataTable rows={rows} columns={columns} rowKey={serviceLink} empty={empty} />;
}
