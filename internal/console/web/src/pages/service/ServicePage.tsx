import { Button } from '@mantine/core';
import { Link } from 'wouter';
import { hasStatus } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { explainLink, serviceLink, useServiceKey, type ServiceKey, type ServiceTab } from '../../app/location';
import { useMirror } from '../../app/namespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { Empty, Page, Panel } from '../../ui/layout';
import { MetadataChips } from '../../ui/Metadata';
import { MirrorNotices } from '../../ui/mirrors';
import { PageTabs } from '../../ui/PageTabs';
import { problemKey, ProblemList } from '../../ui/problems';
import { CompleteSince, Place, ServiceAnchor, Timeline } from '../../ui/registry';
import { Loaded, Notice } from '../../ui/status';
import { Absent } from './Absent';
import { AddInstanceDialog } from './AddInstance';
import { onlyBorrows } from './basis';
import { Consumers, CurrentConsumers } from './consumers';
import { Dependencies, listIds } from './Dependencies';
import { Instances } from './Instances';
import { DeleteButton, MinimumDialog, ServiceDialog } from './settings';

export function ServicePage() {
  const key = useServiceKey();
  return <ServiceView key={serviceLink(key)} name={key} />;
}

function ServiceView({ name }: { name: ServiceKey }) {
  const query = useApi('/service', name);
  const { items: problems, mirrors } = useApi('/problems', { ...name, limit: maxRows }).data ?? {};
  const mirror = useMirror(name.namespace);
  const absent = hasStatus(query.error, 404);
  const down = problems?.some((problem) => problem.kind === 'down' && serviceLink(problem) === serviceLink(name));
  const mayWrite = useMayUseServices('w', name.namespace) && !mirror;
  const writable = !absent && !mirror && query.data?.writable;
  const { borrowed, instances: own } = (!absent && query.data) || {};
  const actions = (
    <>
      <Button component={Link} href={explainLink(name)} size="xs" variant="default">
        {t('Missing an instance?')}
      </Button>
      {writable && query.data && (
        <>
          <ChangeButton label={t('Add instance')}>
            <AddInstanceDialog service={query.data} />
          </ChangeButton>
          <ChangeButton label={t('Set minimum')}>
            <MinimumDialog service={query.data} />
          </ChangeButton>
          <ChangeButton label={t('Edit service')}>
            <ServiceDialog service={query.data} />
          </ChangeButton>
        </>
      )}
      {((writable && !onlyBorrows(query.data!)) || (absent && down && mayWrite)) && (
        <DeleteButton name={name} service={absent ? undefined : query.data} down={down} />
      )}
    </>
  );
  const instances = absent ? (
    <Empty>{t('No instances. Start an application that registers under this name.')}</Empty>
  ) : (
    <Loaded query={query}>
      {(service) => (
        <>
          <MetadataChips metadata={service.metadata} />
          <Instances service={service} />
        </>
      )}
    </Loaded>
  );
  return (
    <Page
      title={name.service}
      status={<CurrentConsumers name={name} />}
      subtitle={<Place of={name} />}
      actions={actions}
    >
      <MirrorNotices ailing={mirrors} shown={mirror} />
      {problems && problems.length > 0 && (
        <section className="panel" aria-label={t('Problems')}>
          <ProblemList problems={problems} />
        </section>
      )}
      {absent && <Absent name={name} down={down} />}
      {borrowed && (
        <Notice tone={own ? 'warn' : 'plain'}>
          {t('No own instance is available, so consumers get the instances of')} <Place of={borrowed.source} /> /{' '}
          <ServiceAnchor of={borrowed.source} />
        </Notice>
      )}
      <PageTabs<ServiceTab>
        label={t('Service')}
        fallback={firstTab(absent)}
        tabs={{
          instances: { title: 'Instances', content: instances },
          consumers: { title: 'Consumers', content: <Consumers name={name} /> },
          dependencies: {
            title: 'Dependencies',
            content: <Dependencies name={name} problems={problems?.map(problemKey).join()} />,
          },
          timeline: { title: 'Timeline', content: <Events name={name} /> },
        }}
      />
    </Page>
  );
}

/** A link may name a list below the graph by its fragment alone. A service that does not exist has only consumers to show. */
function firstTab(absent: boolean): ServiceTab {
  if (Object.values(listIds).includes(location.hash.slice(1))) return 'dependencies';
  return absent ? 'consumers' : 'instances';
}

function Events({ name }: { name: ServiceKey }) {
  const events = useApi('/events', { ...name, limit: maxRows });
  return (
    <Panel title={t('Timeline')}>
      <Loaded query={events}>
        {({ items, completeSince }) => (
          <>
            <Timeline events={items} />
            <CompleteSince time={completeSince} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}
