import { Stack, Tabs } from '@mantine/core';
import type { ReactNode } from 'react';
import { useParam } from '../app/location';
import { t, type Message } from '../i18n';

interface Props<Id extends string> {
  label: string;
  tabs: Record<Id, { title: Message; content: ReactNode }>;
  /** Opens if the URL names none of the tabs. */
  fallback: NoInfer<Id>;
}

/** The parts of a page, chosen by the parameter "tab". Only the open one is rendered, so the others ask for nothing. */
export function PageTabs<Id extends string>({ label, tabs, fallback }: Props<Id>) {
  const [wanted, setTab] = useParam('tab');
  const ids = Object.keys(tabs) as Id[];
  const open = ids.find((id) => id === wanted) ?? fallback;
  return (
    <Tabs className="page-tabs" value={open} onChange={(id) => setTab(id ?? '')} keepMounted={false}>
      <Tabs.List aria-label={label}>
        {ids.map((id) => (
          <Tabs.Tab key={id} value={id}>
            {t(tabs[id].title)}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      {ids.map((id) => (
        <Tabs.Panel key={id} value={id} pt="sm">
          <Stack>{tabs[id].content}</Stack>
        </Tabs.Panel>
      ))}
    </Tabs>
  );
}
