import { Box, Button, Combobox, Kbd, Modal, TextInput, useCombobox } from '@mantine/core';
import { useDebouncedValue, useHotkeys, useInputState } from '@mantine/hooks';
import { Search } from 'lucide-react';
import { useEffect, useState, type KeyboardEvent } from 'react';
import { useLocation } from 'wouter';
import { api, bodyOf, withQuery } from '../api/client';
import { useSnapshot } from '../api/configs';
import { maxRows, requestDeadline, useApi } from '../api/queries';
import { useMayReadAI, useReadsOnlyConfigs } from '../api/session';
import { t, term } from '../i18n';
import { kindNames } from '../pages/ai/words';
import { isAddress } from '../pages/config/rules';
import { Empty } from '../ui/layout';
import { Suggestion } from '../ui/Suggestion';
import { Hint, maxName, UserText } from '../ui/text';
import { IconButton } from './controls';
import { aiLink, applicationLink, configLink, link, serviceLink, useParam } from './location';
import { useNamespaceLabel } from './namespaces';
import { useSections } from './routes';

/** The command palette: goes to a page, a host, or a service, application or configuration of any namespace. */
export function Palette() {
  const [state, setState] = useState<'open' | 'cancelled' | 'followed'>('cancelled');
  const open = () => setState('open');
  const close = () => setState('cancelled');
  useHotkeys([['mod+K', open]], []);
  const label = t('Go to…');
  const icon = <Search size={16} />;
  return (
    <>
      <Button
        visibleFrom="sm"
        variant="default"
        size="xs"
        fw={400}
        leftSection={icon}
        rightSection={
          <Kbd size="xs" ml="xl">
            Ctrl K
          </Kbd>
        }
        onClick={open}
      >
        {label}
      </Button>
      <Box hiddenFrom="sm" display="flex">
        <IconButton label={label} onClick={open}>
          {icon}
        </IconButton>
      </Box>
      <Modal
        opened={state === 'open'}
        returnFocus={state !== 'followed'}
        onClose={close}
        title={<b>{label}</b>}
        size="lg"
        closeButtonProps={{ 'aria-label': t('Close') }}
      >
        <Finder onCancel={close} onFollow={() => setState('followed')} />
      </Modal>
    </>
  );
}

/** How many of each kind are offered. */
const limit = 8;

/** Finding applications walks every subscription, so it waits for a pause in typing and is not repeated. */
function useApplications(text: string) {
  const [settled] = useDebouncedValue(text, 300);
  const read = () => bodyOf(api.GET('/applications', { ...withQuery({ q: text, limit }), signal: requestDeadline() }));
  const { data, isFetched } = useSnapshot(['applications', text], read, { enabled: text !== '' && settled === text });
  return { data, answered: isFetched || text === '' };
}

/** MCP servers and agents are searched in the present namespace only. */
function useAI(text: string) {
  const [namespace] = useParam('namespace');
  const read = () => bodyOf(api.GET('/ai', { ...withQuery({ namespace, q: text, limit }), signal: requestDeadline() }));
  const enabled = useMayReadAI(namespace) && text !== '';
  const { data, isFetched } = useSnapshot(['ai', namespace, text], read, { enabled });
  return { data, answered: isFetched || !enabled };
}

/** A service that is down may have been cleaned up, so that a search finds only its namesake in another namespace. */
function useDownServices(text: string) {
  const { data, answered } = useApi('/problems', { kind: 'down', limit: maxRows });
  const named = (data?.items ?? []).filter((p) => text && p.service.toLowerCase().includes(text.toLowerCase()));
  return { data: named.slice(0, limit), answered };
}

function useMatches(text: string) {
  const early = [
    useApi('/services', { q: text, limit }),
    useApi('/configs', { search: text, limit }),
    useDownServices(text),
  ] as const;
  const late = [useApplications(text), useAI(text)] as const;
  const [{ data: services }, { data: configs }, { data: down }] = early;
  const [{ data: applications }, { data: ai }] = late;
  const label = useNamespaceLabel();
  const place = ({ namespace, group }: { namespace: string; group: string }) => `${label(namespace)} / ${group}`;
  const pages = useSections().filter(({ title }) => text && t(title).toLowerCase().includes(text.toLowerCase()));
  const host = (ip: string) => ({ href: link('/host', { ip }), name: ip, place: t('Host') });
  const whole = !useReadsOnlyConfigs() && isAddress(text);
  const hosts = [...new Set(applications?.items.flatMap((a) => a.hosts))].filter((ip) => !whole && ip.startsWith(text));
  const outage = (s: (typeof down)[number]) => ({
    href: serviceLink(s),
    name: s.service,
    place: `${place(s)} · ${term('down')}`,
  });
  // What comes late stands last, so that it never moves the option that Enter is about to choose, except for the very name that was typed.
  const first = [
    ...(whole ? [host(text)] : []),
    ...down.filter((s) => s.service === text).map(outage),
    ...(services?.items ?? [])
      .filter((s) => !down.some((problem) => problem.service === text && serviceLink(problem) === serviceLink(s)))
      .map((s) => ({ href: serviceLink(s), name: s.service, place: place(s) })),
    ...(configs?.items ?? []).map((c) => ({
      href: configLink(c),
      name: c.dataId,
      place: `${t('Configuration')} · ${place(c)}`,
    })),
    ...pages.map(({ href, title }) => ({ href, name: t(title), place: t('Page') })),
  ];
  const matches = [
    ...first.toSorted((a, b) => Number(b.name === text) - Number(a.name === text)),
    ...(ai?.items ?? []).map((entry) => ({
      href: aiLink(entry),
      name: entry.name,
      place: `${t(kindNames[entry.kind])} · ${label(entry.namespace)}`,
    })),
    ...(applications?.items ?? []).map((a) => ({
      href: applicationLink(a),
      name: a.name,
      place: `${t('Application')} · ${label(a.namespace)}`,
    })),
    ...down
      .filter((s) => s.service !== text && !services?.items.some((other) => serviceLink(other) === serviceLink(s)))
      .map(outage),
    ...hosts.slice(0, limit).map(host),
  ];
  return {
    matches,
    /** The first match belongs to the text, and no response that is under way can displace it. */
    settled: [...early, ...(first.length > 0 ? [] : late)].every(({ answered }) => answered),
    cut: hosts.length > limit || [services, configs, ai, applications].some((page) => page?.next),
    suggestion: services?.suggestion ?? applications?.suggestion ?? ai?.suggestion,
  };
}

/** Mantine marks the option that Enter would choose only for the eye. This tells screen readers too. */
function exposeSelection(list: HTMLDivElement) {
  const mark = 'data-combobox-selected';
  const observer = new MutationObserver(() => {
    for (const option of list.children) option.ariaSelected = String(option.hasAttribute(mark));
  });
  observer.observe(list, { subtree: true, attributeFilter: [mark] });
  return () => observer.disconnect();
}

function Finder({ onCancel, onFollow }: { onCancel: () => void; onFollow: () => void }) {
  const [, navigate] = useLocation();
  const [text, setText] = useInputState('');
  const { matches, settled, cut, suggestion } = useMatches(text.trim());
  const combobox = useCombobox({ opened: true });
  useEffect(() => void combobox.selectFirstOption(), [text, matches[0]?.href]);
  const go = (href: string) => {
    navigate(href);
    onFollow();
  };
  const [enteredAt, setEnteredAt] = useState<string>();
  const deferEnter = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || event.nativeEvent.isComposing || settled) return;
    event.stopPropagation();
    setEnteredAt(text);
  };
  useEffect(() => {
    if (enteredAt === undefined || (enteredAt === text && !settled)) return;
    setEnteredAt(undefined);
    if (enteredAt === text && matches[0]) go(matches[0].href);
  });
  return (
    <Combobox store={combobox} onOptionSubmit={go}>
      <Combobox.EventsTarget>
        <TextInput
          data-autofocus
          aria-label={t('Search')}
          placeholder={t('Service, application, data ID, IP, IP:port or key=value')}
          value={text}
          onChange={setText}
          onKeyDownCapture={deferEnter}
          onKeyUp={({ key }) => key === 'Escape' && onCancel()}
        />
      </Combobox.EventsTarget>
      <Combobox.Options ref={exposeSelection} mt="xs" aria-label={t('Matches')}>
        {matches.map(({ href, name, place }) => (
          <Combobox.Option key={href} value={href}>
            <UserText text={name} max={maxName} />
            <Box fz="xs">
              <UserText text={place} max={maxName} />
            </Box>
          </Combobox.Option>
        ))}
      </Combobox.Options>
      {cut && (
        <Hint>{t('Only the first {n} of each kind are shown. Type more to find the others.', { n: limit })}</Hint>
      )}
      {settled && matches.length === 0 && (
        <Empty>
          <div>{t('Nothing matches.')}</div>
          <Suggestion name={suggestion} onChoose={setText} />
        </Empty>
      )}
    </Combobox>
  );
}
