import { useQuery } from '@tanstack/react-query';
import { useEffect, type ReactNode } from 'react';
import { api } from '../api/client';
import { t } from '../i18n';
import { Loaded } from './status';

interface Props<Module> {
  name: string;
  load: () => Promise<Module>;
  children: (module: Module) => ReactNode;
}

/** Loads a script that the first page does not carry. After an upgrade the node no longer has it. */
export function useScript<Module>(name: string, load: () => Promise<Module>) {
  return useQuery({
    queryKey: ['script', name],
    queryFn: () => load().catch(() => Promise.reject(new Error(t('This part could not be loaded. Reload the page.')))),
    staleTime: 'static',
    refetchInterval: false,
  });
}

/** Renders with such a script, or says that it is missing. */
export function OnDemand<Module>({ name, load, children }: Props<Module>) {
  return <Loaded query={useScript(name, load)}>{children}</Loaded>;
}

/** A page in a script of its own. The pages of services and configurations stay in the first script, which outlives its node. */
export const pageOnDemand = (name: string, load: () => Promise<() => ReactNode>) => (): ReactNode => {
  const script = useScript(name, async () => ({ View: await load() }));
  return (
    <>
      <Loaded query={script}>{({ View }) => <View />}</Loaded>
      {script.isError && <ReloadOnceTheNodeAnswers />}
    </>
  );
};

/** Whether the user has followed a link in this document. One that was just loaded would fail again, and reload for ever. */
let hasNavigated = false;
addEventListener('pushState', () => (hasNavigated = true));

/** Chromium does not repeat an import that has failed. A page that never appeared has nothing to lose by a reload. */
function ReloadOnceTheNodeAnswers() {
  const { isFetchedAfterMount, isSuccess } = useQuery({
    queryKey: ['node answers'],
    queryFn: () => api.GET('/whoami').then(() => true),
  });
  const answers = isFetchedAfterMount && isSuccess;
  useEffect(() => void (answers && hasNavigated && location.reload()), [answers]);
  return null;
}
