import { api, withQuery, type Schemas } from '../../api/client';
import { useMayUseServices } from '../../api/session';
import { basisOf, type Condition } from '../../change/basis';
import { ChangeButton } from '../../change/ChangeButton';
import { formatAddress, formatTime } from '../../i18n/format';
import { HostAnchor } from '../../ui/anchors';
import type { Column } from '../../ui/DataTable';
import { PlacedService } from '../../ui/registry';
import { Ago, Captioned, Hint, UserText } from '../../ui/text';
import { instanceKey, labelledValues, readOverride, termsOf } from '../service/present';
import { progressOf } from '../service/reports';
import { TrafficDialog } from '../service/TrafficDialog';
import { t } from './words';

type Override = Schemas['Override'];

const valuesOf = ({ enabled, weight, metadata }: Override) =>
  [
    enabled !== undefined && t(enabled ? 'enabled' : 'drained'),
    weight !== undefined && `${t('weight')} ${weight}`,
    metadata && t('metadata'),
  ]
    .filter(Boolean)
    .join(', ');

/** The columns of a list of overrides, whose instances may be absent. */
export const overrideColumns: Column<Override>[] = [
  { title: 'Service', sortBy: ({ service }) => service, cell: (one) => <PlacedService of={one} alwaysPlaced /> },
  { title: 'Instance', brief: true, cell: (override) => <HostAnchor address={formatAddress(override)} /> },
  { title: 'Change', brief: true, sortBy: valuesOf, cell: valuesOf },
  { title: 'Reason', cell: ({ reason, author }) => <Captioned text={reason} caption={author} /> },
  {
    title: 'Time',
    brief: true,
    sortBy: ({ since = '' }) => Date.parse(since) || 0,
    cell: ({ since }) => <Ago time={since} />,
  },
  { title: 'Expires', cell: ({ until }) => (until ? formatTime(until) : '–') },
  { title: 'Actions', brief: true, cell: (override) => <EndButton override={override} /> },
];

function EndButton({ override }: { override: Override }) {
  if (!useMayUseServices('w', override.namespace)) return null;
  return (
    <ChangeButton label={t('End override')}>
      <EndDialog override={override} />
    </ChangeButton>
  );
}

function EndDialog({ override }: { override: Override }) {
  const basis = basisOf({
    seen: override,
    read: () => readOverride(override),
    values: (present) => labelledValues(present, present),
    tag: ({ revision }) => revision,
    isMine: (present) => !present && progressOf(override),
  });
  const apply = async (reason: string, condition: Condition) => {
    await api.DELETE('/override', { ...withQuery({ ...instanceKey(override), reason }), ...condition });
    return progressOf(override);
  };
  return (
    <TrafficDialog
      name="end-override"
      action={t('End override')}
      effect={t('The instance gets its registered values back, also if it is absent now and returns later.')}
      repair
      target={override}
      planned={{ enabled: 'own', weight: 'own', metadata: ['own'] }}
      apply={apply}
      basis={basis}
    >
      <Hint>
        <UserText text={`${valuesOf(override)} · ${termsOf(override)}`} max={600} />
      </Hint>
    </TrafficDialog>
  );
}
