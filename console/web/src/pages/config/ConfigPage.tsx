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
import { Grays } from './Grays';
import { History } from './History';
import { ListenerMistakes } from '../clients/Mistakes';
import { Rollout } from './Rollout';
import { Workbench } from './Workbench';

export function ConfigPage() {
  const name = { namespace: useParam('namespace')[0], group: useParam('group')[0], dataId: useParam('dataId')[0] };
  const [gray] = useParam('gray');
  return <ConfigView key={configLink(name, gray)} name={name} gray={gray} />;
}

function ConfigView({ name, gray }: { name: ConfigKey; gray: string }) {
  const query = explainOutage(useConfig(name, gray));
  const summary = query.data?.summary;
  const mayCreate = useMayUseConfigs('w', name.namespace);
  const writable = summary?.writable ?? mayCreate;
  const mayBegin = useMayChangeConfigs(name.namespace);
  const changeable = summary ? mayChange(summary) : mayBegin;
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
      <Loaded query={query}>
        {(state) => (
          <>
            <Drafts of={name} />
            <Workbench name={name} gray={gray} state={state} changeable={changeable} writable={writable} />
            <Grays name={name} grays={summary?.grays ?? []} changeable={changeable} />
            <Rollout name={name} />
            <ListenerMistakes {...name} />
            <History name={name} state={state} />
          </>
        )}
      </Loaded>
    </Page>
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
