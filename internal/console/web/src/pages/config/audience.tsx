import { Button, Chip, Group, NativeSelect, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import type { ConfigKey } from '../../api/configs';
import { maxRows, useApi } from '../../api/queries';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';
import { ErrorNotice } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { isAddress, parseAddresses, spellLabels } from './rules';
import { grayKind } from './words';

const ruleFields = {
  addresses: { label: 'IP addresses', placeholder: '10.0.0.7, 10.0.0.8' },
  tag: { label: 'Tag', placeholder: 'blue' },
  labels: { label: 'Labels', placeholder: 'zone=east,version=2' },
} as const;

type Kind = keyof typeof ruleFields;

/** The choice of the clients that get a content. An existing gray content keeps its name. */
export function useAudience(config: ConfigKey, gray: string, initial?: Schemas['ConfigGray']) {
  const { name = gray, rule = '' } = initial ?? {};
  const [fields, bind] = useFields({ kind: name && grayKind(name), name });
  const [texts, setTexts] = useState({ addresses: '', tag: '', labels: '', [grayKind(name)]: rule });
  const kind = fields.kind as Kind | '';
  const addresses = parseAddresses(texts.addresses);
  const targets = {
    addresses: { name: 'beta', rule: addresses.join(',') },
    tag: { name: `tag_${texts.tag.trim()}`, rule: texts.tag.trim() },
    labels: { name: fields.name.trim(), rule: spellLabels(texts.labels) },
  };
  const target = kind ? targets[kind] : undefined;
  const misnamed = kind === 'labels' && grayKind(targets.labels.name) !== kind;
  const malformed = kind === 'addresses' ? addresses.find((address) => !isAddress(address)) : undefined;
  const choices = [
    { value: '', label: t('All clients') },
    { value: 'addresses', label: t('Gray: by address') },
    { value: 'tag', label: t('Gray: by tag') },
    { value: 'labels', label: t('Gray: by labels') },
  ];
  const inputs = (
    <>
      <Group align="start" gap="xs">
        <NativeSelect label={t('Publish to')} data={choices} disabled={gray !== ''} {...bind('kind')} />
        {kind === 'labels' && (
          <TextInput
            label={t('Name')}
            required
            disabled={gray !== ''}
            error={misnamed && t('This name is reserved.')}
            {...bind('name')}
          />
        )}
        {kind && (
          <TextInput
            flex="1 1 200px"
            label={t(ruleFields[kind].label)}
            placeholder={ruleFields[kind].placeholder}
            required
            disabled={gray !== '' && kind === 'tag'}
            error={malformed && t('“{value}” is not an IP address.', { value: revealControls(malformed.slice(0, 60)) })}
            value={texts[kind]}
            onChange={({ target }) => setTexts({ ...texts, [kind]: target.value })}
          />
        )}
      </Group>
      {kind === 'addresses' && (
        <ListenerChoice
          config={config}
          chosen={addresses}
          onChange={(next) => setTexts({ ...texts, addresses: next.join(', ') })}
        />
      )}
    </>
  );
  const complete = !target || Boolean(target.name && target.rule && !misnamed && !malformed);
  return { target, complete, inputs };
}

interface ChoiceProps {
  config: ConfigKey;
  chosen: string[];
  onChange: (addresses: string[]) => void;
}

/** A listener is offered by its connection's address if fewer have that, as when all hosts report Docker's bridge. */
function appsByAddress(listeners: Schemas['ConfigListener'][]) {
  const sharers = new Map<string, number>();
  for (const one of listeners.flatMap(({ address, via }) => (via ? [address, via] : [address])))
    sharers.set(one, (sharers.get(one) ?? 0) + 1);
  const apps = new Map<string, string | undefined>();
  for (const { address, via, proxied, app } of listeners) {
    const narrower = via && !proxied && sharers.get(via)! < sharers.get(address)!;
    const offered = narrower ? via : address;
    if (isAddress(offered)) apps.set(offered, app);
  }
  return apps;
}

/** The addresses that listen to a configuration now. The node chooses a share of them as the command line does. */
function ListenerChoice({ config, chosen, onChange }: ChoiceProps) {
  const listeners = useApi('/config/rollout', { ...config, limit: maxRows }).data?.listeners ?? [];
  const apps = appsByAddress(listeners);
  const sorted = [...apps].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  const choice = useMutation({
    mutationFn: (share: string) => bodyOf(api.GET('/config/rollout', withQuery({ ...config, limit: 1, share }))),
    onSuccess: ({ chosen = [] }) => onChange(chosen),
  });
  return (
    apps.size > 0 && (
      <>
        <Group role="group" aria-label={t('Choose a share')} gap={6}>
          <Hint>{t('Choose a share')}</Hint>
          {['1', '10%', '50%'].map((share) => (
            <Button key={share} size="compact-xs" variant="default" onClick={() => choice.mutate(share)}>
              {share === '1' ? t('One listener') : share}
            </Button>
          ))}
        </Group>
        <ErrorNotice error={choice.error} />
        <Group role="group" aria-label={t('Listeners')} gap={6} mah={96} style={{ overflowY: 'auto' }}>
          <Hint>{t('Listeners')}</Hint>
          <Chip.Group multiple value={chosen} onChange={onChange}>
            {sorted.map(([address, app]) => (
              <Chip key={address} value={address} size="xs" variant="outline" pos="relative">
                <UserText text={app ? `${address} ${app}` : address} max={50} />
              </Chip>
            ))}
          </Chip.Group>
        </Group>
      </>
    )
  );
}
