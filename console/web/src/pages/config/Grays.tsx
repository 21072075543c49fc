import { Anchor, Group } from '@mantine/core';
import { Link } from 'wouter';
import type { ConfigKey, Version } from '../../api/configs';
import { configLink } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Ago, maxName, UserText } from '../../ui/text';
import { DeleteDialog, PromoteDialog } from './dialogs';
import { audienceOf } from './words';

const nameOf = ({ gray }: Version) => gray?.name ?? '';

/** The gray contents, in the order in which they are tried. */
export function Grays({ name, grays, changeable }: { name: ConfigKey; grays: Version[]; changeable: boolean }) {
  const columns: Column<Version>[] = [
    {
      title: 'Name',
      cell: (version) => (
        <Anchor component={Link} href={configLink(name, nameOf(version))} fw={500}>
          <UserText text={nameOf(version)} />
        </Anchor>
      ),
    },
    { title: 'Clients', cell: ({ gray }) => <UserText text={gray && audienceOf(gray)} max={maxName} /> },
    { title: 'Revision', cell: ({ revision }) => revision },
    { title: 'Time', cell: ({ time }) => <Ago time={time} /> },
    {
      title: 'Actions',
      width: 170,
      hidden: !changeable,
      cell: (version) => (
        <Group className="one-line" gap={6}>
          <ChangeButton label={t('Promote')}>
            <PromoteDialog name={name} gray={nameOf(version)} />
          </ChangeButton>
          <ChangeButton label={t('End')}>
            <DeleteDialog name={name} gray={nameOf(version)} />
          </ChangeButton>
        </Group>
      ),
    },
  ];
  return (
    grays.length > 0 && (
      <Panel title={t('Gray releases')}>
        <DataTable rows={grays} columns={columns} rowKey={nameOf} />
      </Panel>
    )
  );
}
