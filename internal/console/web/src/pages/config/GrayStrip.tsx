import { Button, Group, Stack } from '@mantine/core';
import { Link } from 'wouter';
import type { ConfigKey } from '../../api/configs';
import { configLink } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { Panel } from '../../ui/layout';
import { Notice } from '../../ui/status';
import { Ago, Hint, maxName, UserText } from '../../ui/text';
import { DeleteDialog, PromoteDialog } from './dialogs';
import type { Release } from './releases';
import { WidenDialog } from './WidenDialog';
import { audienceOf, authorOf, grayKind, revisionLabel } from './words';

interface Props extends Release {
  name: ConfigKey;
  changeable: boolean;
}

/** One gray release: whom it is for, how its canaries are, and the steps that can follow. */
export function GrayStrip({ name, gray, version, verdict, changeable }: Props) {
  const steps = (
    <>
      {/* A tag is its own rule. */}
      {grayKind(gray.name) !== 'tag' && (
        <ChangeButton label={t('Widen')}>
          <WidenDialog name={name} gray={gray} revision={version.revision} />
        </ChangeButton>
      )}
      <ChangeButton label={t('Promote')}>
        <PromoteDialog name={name} gray={gray.name} />
      </ChangeButton>
      <ChangeButton label={t('End')}>
        <DeleteDialog name={name} gray={gray.name} />
      </ChangeButton>
    </>
  );
  const actions = (
    <>
      <Button component={Link} href={configLink(name, gray.name)} size="xs" variant="default">
        {t('Gray content')}
      </Button>
      {changeable && steps}
    </>
  );
  return (
    <Panel title={t('Gray release {name}', { name: gray.name })} actions={actions}>
      <Stack px="md" py="sm" gap="xs">
        <Group gap="2px 20px">
          <UserText text={audienceOf(gray)} max={maxName} />
          {verdict.holders !== undefined && (
            <b>{t('Listeners that have the gray text: {n}.', { n: formatCount(verdict.holders) })}</b>
          )}
          <Hint>
            {revisionLabel(version)} · {authorOf(version)} · <Ago time={version.time} />
          </Hint>
        </Group>
        <Notice tone={verdict.tone}>
          <UserText text={verdict.text} max={2 * maxName} />
        </Notice>
      </Stack>
    </Panel>
  );
}
