import { NavLink, Stack, Text } from '@mantine/core';
import { useEffect } from 'react';
import { Link, useLocation } from 'wouter';
import { useMayUseConfigs } from '../api/session';
import { closeDialog } from '../change/ChangeDialog';
import { t } from '../i18n';
import { DraftCount } from '../pages/drafts/Drafts';
import { useSectionPath, useSections } from './routes';

/** The menu. A heading without a page that the caller may open is left out. */
export function Navigation({ onNavigate }: { onNavigate: () => void }) {
  const [here] = useLocation();
  const current = useSectionPath();
  const readsConfigs = useMayUseConfigs('r');
  const groups = Map.groupBy(useSections(), ({ heading }) => heading && t(heading));
  useEffect(() => {
    if (!location.hash) scrollTo(0, 0);
    return closeDialog;
  }, [here]);
  return (
    <Stack gap="xs" flex={1}>
      {[...groups].map(([heading = '', sections]) => (
        <div key={heading} role={heading ? 'group' : undefined} aria-label={heading || undefined}>
          <Text size="xs" c="dimmed" fw={600} px="sm" mb={2} aria-hidden>
            {heading}
          </Text>
          {sections.map(({ path, href, title, Icon }) => (
            <NavLink
              key={path}
              component={Link}
              href={href}
              label={t(title)}
              leftSection={<Icon size={17} />}
              rightSection={path === '/configs' && readsConfigs && <DraftCount />}
              aria-current={path === current ? 'page' : undefined}
              py={4}
              bdrs="md"
              fw={500}
              onClick={onNavigate}
            />
          ))}
        </div>
      ))}
    </Stack>
  );
}
