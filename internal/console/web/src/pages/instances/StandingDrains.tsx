import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { useParam } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { formatCount, formatTime } from '../../i18n/format';
import type { Column } from '../../ui/DataTable';
import { ListPanel } from '../../ui/ListPanel';
import { Place, PlacedService } from '../../ui/registry';
import { Ago, Captioned, UserText } from '../../ui/text';
import { EndDialog, SetDialog } from './standingDialogs';
import { t } from './words';

type Rule = Schemas['CountedDrain'];

function EndButton(rule: Rule) {
  return (
    useMayUseServices('w', rule.namespace) && (
      <ChangeButton label={t('End drain')}>
        <EndDialog {...rule} />
      </ChangeButton>
    )
  );
}

const columns: Column<Rule>[] = [
  {
    title: 'Selector',
    sortBy: ({ name }) => name,
    cell: ({ select }) => <UserText text={select.join(', ')} max={Infinity} />,
  },
  {
    title: 'Scope',
    sortBy: ({ namespace }) => namespace,
    cell: ({ namespace, group = '', service }) =>
      service ? <PlacedService of={{ namespace, group, service }} alwaysPlaced /> : <Place of={{ namespace, group }} />,
  },
  {
    title: 'Instances excluded',
    sortBy: ({ instances }) => instances,
    cell: ({ instances }) => formatCount(instances),
  },
  { title: 'Reason', cell: ({ reason, author }) => <Captioned text={reason} caption={author} /> },
  { title: 'Time', cell: ({ since }) => <Ago time={since} /> },
  { title: 'Expires', cell: ({ until }) => (until ? formatTime(until) : '–') },
  { title: 'Actions', width: 60, cell: (rule) => <EndButton {...rule} /> },
];

/** The rules of the present namespace come first, since a webhook's link names that one. */
export function StandingDrains() {
  const [scope] = useParam('in');
  const [namespace] = useParam('namespace');
  const { data, error } = useApi('/standing-drains', { namespace: scope, limit: maxRows });
  const elsewhere = (rule: Rule) => Number(rule.namespace !== namespace);
  const writes = useMayUseServices('w', scope || undefined);
  return (
    <ListPanel
      title={t('Standing drains')}
      actions={
        writes && (
          <ChangeButton label={t('Drain by selector')}>
            <SetDialog namespace={scope || namespace} />
          </ChangeButton>
        )
      }
      query={{ error, data: data && { ...data, items: data.items.toSorted((a, b) => elsewhere(a) - elsewhere(b)) } }}
      columns={columns}
      rowKey={(rule) => `${rule.namespace} ${rule.name}`}
      empty={<>{t('No standing drains. Drain by selector takes a zone, a cluster or a network out of traffic.')}</>}
      command="overrides -A"
    />
  );
}
