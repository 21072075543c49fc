import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import type { ConfigEvent } from '../../api/configs';
import { useApi } from '../../api/queries';
import { configLink } from '../../app/location';
import { t } from '../../i18n';
import { Empty, Panel } from '../../ui/layout';
import { EventItem, Place } from '../../ui/registry';
import { Loaded, Status } from '../../ui/status';
import { Ago, Hint, maxName, UserText } from '../../ui/text';
import { authorOf, describeVersion } from '../config/words';

const shown = 6;
/** Instances come and go far more often, and must not push these out. */
const shownConfigs = 3;

/** The latest events of services and changes of configurations. A node may serve no configurations. */
export function RecentChanges() {
  const events = useApi('/events', { limit: shown });
  const changes = useApi('/configs/changes', { limit: shown }).data?.items ?? [];
  return (
    <Panel title={t('Recent changes')}>
      <Loaded query={events}>
        {({ items }) => {
          const configs = changes.slice(0, Math.max(shownConfigs, shown - items.length));
          const rows = [
            ...configs.map((change) => ({ ...change, item: <ChangeItem key={`c${change.revision}`} {...change} /> })),
            ...items
              .slice(0, shown - configs.length)
              .map((event) => ({ ...event, item: <EventItem key={event.seq} event={event} named /> })),
          ].sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
          return rows.length === 0 ? (
            <Empty>{t('Nothing here yet.')}</Empty>
          ) : (
            <ol className="rows">{rows.map(({ item }) => item)}</ol>
          );
        }}
      </Loaded>
    </Panel>
  );
}

function ChangeItem(change: ConfigEvent) {
  return (
    <li>
      <Group gap="xs" mb={3}>
        <Status tone="plain">{t('Configuration')}</Status>
        <UserText text={describeVersion(change)} />
        <Box ml="auto">
          <Hint>
            <Ago time={change.time} />
          </Hint>
        </Box>
      </Group>
      <Anchor component={Link} href={configLink(change)} fw={500}>
        <UserText text={change.dataId} max={maxName} />
      </Anchor>
      <Hint>
        <Place of={change} /> · <UserText text={[authorOf(change), change.reason].filter(Boolean).join(': ')} />
      </Hint>
    </li>
  );
}
