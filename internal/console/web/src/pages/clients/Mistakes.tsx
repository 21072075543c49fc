import type { Schemas } from '../../api/client';
import { slowPollMs, useApi } from '../../api/queries';
import { OnDemand } from '../../ui/OnDemand';

/** The clients that are set up wrongly. */
export function Mistakes({ found }: { found?: Schemas['Mistakes'] }) {
  return (
    found && (
      <OnDemand name="mistakes" load={() => import('./MistakeList')}>
        {({ MistakeList }) => <MistakeList {...found} />}
      </OnDemand>
    )
  );
}

/** Those that do not get a configuration, or that are at an address. */
export function ListenerMistakes(filter: { namespace?: string; group?: string; dataId?: string; address?: string }) {
  const { data } = useApi('/mistakes', filter, slowPollMs);
  return data && data.items.length > 0 && <Mistakes found={{ items: data.items }} />;
}
