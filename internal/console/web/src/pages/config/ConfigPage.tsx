import { Box } from '@mantine/core';
import { mayChange, useConfig, type ConfigKey, type ConfigState } from '../../api/configs';
import { useMayChangeConfigs, useMayUseConfigs } from '../../api/session';
import { configLink, useParam } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { Page } from '../../ui/layout';
import { Place } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { UserText } from '../../ui/text';
import { explainOutage } from '../configs/outage';
import { Drafts } from '../drafts/Drafts';
import { CloneDialog, DeleteDialog } from './dialogs';
import { GrayStrip } from './GrayStrip';
import { History } from './History';
import { ListenerMistakes } from '../clients/Mistakes';
import { useReleases } from './releases';
import { Rollout, useRollout } from './Rollout';
import { SpringPanel } from './SpringPanel';
import { Workbench } from './Workbench';

export function ConfigPage() {
  const name = { namespace: useParam('namespace')[0], group: useParam('group')[0], dataId: useParam('dataId')[0] };
  const [gray] = useParam('gray');
  return <ConfigView key={configLink(name, gray)} name={name} gray={gray} />;
}

function ConfigView({ name, gray }: { name: ConfigKey; gray: string }) {
  const query = explainOutage(useConfig(name, gray));
  const summary = query.data?.summary;
  const subtitle = (
    <>
      <Place of={name} />
      {summary?.formal?.description && (
        <Box component="span" ml="md">
          <UserText text={summary.formal.description} max={128} />
        </Box>
      )}
    </>
  );
  return (
    <Page title={name.dataId} subtitle={subtitle} actions={query.data && <Actions name={name} {...query.data} />}>
      <Loaded query={query}>{(state) => <Sections name={name} gray={gray} state={state} />}</Loaded>
    </Page>
  );
}

function Sections({ name, gray, state }: { name: ConfigKey; gray: string; state: ConfigState }) {
  const { summary } = state;
  const mayCreate = useMayUseConfigs('w', name.namespace);
  const writable = summary?.writable ?? mayCreate;
  const mayBegin = useMayChangeConfigs(name.namespace);
  const changeable = summary ? mayChange(summary) : mayBegin;
  const rollout = useRollout(name);
  const releases = useReleases(name, summary?.grays ?? [], rollout.data?.listeners ?? []);
  return (
    <>
      {releases.map((release) => (
        <GrayStrip key={release.gray.name} name={name} changeable={changeable} {...release} />
      ))}
      <Drafts of={name} />
      <Workbench name={name} gray={gray} state={state} changeable={changeable} writable={writable} />
      <Rollout query={rollout} releases={releases} />
      <ListenerMistakes {...name} />
      {summary && <SpringPanel name={name} type={summary.formal?.type} />}
      <History name={name} state={state} />
    </>
  );
}

function Actions({ name, summary }: ConfigState & { name: ConfigKey }) {
  const changesSomewhere = useMayChangeConfigs();
  return (
    <>
      {summary?.formal && changesSomewhere && (
        <ChangeButton label={t('Clone')}>
          <CloneDialog name={name} />
        </ChangeButton>
      )}
      {summary && mayChange(summary) && (summary.formal || summary.grays) && (
        <ChangeButton label={t('Delete')}>
          <DeleteDialog name={name} />
        </ChangeButton>
      )}
    </>
  );
}
