import { Box, Button, Combobox, Kbd, Modal, TextInput, useCombobox } from '@mantine/core';
import { useDisclosure, useHotkeys, useInputState } from '@mantine/hooks';
import { Search } from 'lucide-react';
import { useEffect } from 'react';
import { useLocation } from 'wouter';
import { useApi } from '../api/queries';
import { t } from '../i18n';
import { Empty } from '../ui/layout';
import { maxName, UserText } from '../ui/text';
import { IconButton } from './controls';
import { configLink, serviceLink } from './location';
import { useNamespaceLabel } from './namespaces';
import { useSections } from './routes';

/** The command palette: goes to a page, or to a service or a configuration of any namespace. */
export function Palette() {
  const [opened, { open, close }] = useDisclosure();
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
        opened={opened}
        onClose={close}
        title={<b>{label}</b>}
        size="lg"
        closeButtonProps={{ 'aria-label': t('Close') }}
      >
        <Finder onDone={close} />
      </Modal>
    </>
  );
}

function useMatches(text: string) {
  const services = useApi('/services', { q: text, limit: 8 }).data?.items ?? [];
  const configs = useApi('/configs', { search: text, limit: 8 }).data?.items ?? [];
  const label = useNamespaceLabel();
  const place = ({ namespace, group }: { namespace: string; group: string }) => `${label(namespace)} / ${group}`;
  const pages = useSections().filter(({ title }) => text && t(title).toLowerCase().includes(text.toLowerCase()));
  return [
    ...services.map((s) => ({ href: serviceLink(s), name: s.service, place: place(s) })),
    ...configs.map((c) => ({ href: configLink(c), name: c.dataId, place: `${t('Configuration')} · ${place(c)}` })),
    ...pages.map(({ href, title }) => ({ href, name: t(title), place: t('Page') })),
  ];
}

function Finder({ onDone }: { onDone: () => void }) {
  const [, navigate] = useLocation();
  const [text, setText] = useInputState('');
  const matches = useMatches(text.trim());
  const combobox = useCombobox({ opened: true });
  useEffect(() => void combobox.selectFirstOption(), [JSON.stringify(matches)]);
  const go = (href: string) => {
    navigate(href);
    onDone();
  };
  return (
    <Combobox store={combobox} onOptionSubmit={go}>
      <Combobox.EventsTarget>
        <TextInput
          data-autofocus
          aria-label={t('Search')}
          placeholder={t('Service, data ID, group, IP:port or key=value')}
          value={text}
          onChange={setText}
          onKeyUp={({ key }) => key === 'Escape' && onDone()}
        />
      </Combobox.EventsTarget>
      <Combobox.Options mt="xs" aria-label={t('Matches')}>
        {matches.map(({ href, name, place }) => (
          <Combobox.Option key={href} value={href}>
            <UserText text={name} max={maxName} />
            <Box fz="xs">
              <UserText text={place} max={maxName} />
            </Box>
          </Combobox.Option>
        ))}
      </Combobox.Options>
      {matches.length === 0 && <Empty>{t('Nothing matches.')}</Empty>}
    </Combobox>
  );
}
