import { Diff } from '../../editor/Diff';
import { t } from '../../i18n';
import type { Content } from '../../plan/planner';
import type { Step } from '../../plan/steps';
import { UserText } from '../../ui/text';
import { attributeLabels, type Attribute } from './edits';
import { revisionLabel } from './words';

const attributeNames = Object.keys(attributeLabels) as Attribute[];

interface Props {
  group: string;
  before?: Content;
  /** The source of a clone has a group of its own. */
  after?: Content & { group?: string };
}

/** How two contents differ and, between formal versions, their attributes. */
export function Comparison({ group, before, after }: Props) {
  const [older, newer] = [before?.version, after?.version];
  const formal = older && newer && !older.gray && !newer.gray;
  const attributes = formal ? newer : after?.attributes;
  const changed = attributeNames.filter((name) => attributes && older?.[name] !== attributes[name]);
  return (
    <>
      <Diff
        groups={[group, after?.group ?? group]}
        before={before?.content ?? ''}
        after={after?.content ?? ''}
        beforeLabel={revisionLabel(older)}
        afterLabel={after && !newer ? t('New content') : revisionLabel(newer)}
      />
      {changed.map((name) => (
        <AttributeChange key={name} name={name} before={older?.[name]} after={attributes?.[name]} />
      ))}
    </>
  );
}

/** The attributes that a step changes, each in one line. */
export function attributeLines({ replaces, attributes }: Step) {
  const changed = attributeNames.filter((name) => attributes && replaces?.[name] !== attributes[name]);
  return changed.map((name) => `${t(attributeLabels[name])}: ${replaces?.[name] || '–'} → ${attributes![name] || '–'}`);
}

export function AttributeChange({ name, before, after }: { name: Attribute; before?: string; after?: string }) {
  return (
    <div>
      <b>{t(attributeLabels[name])}:</b> <UserText text={before || '–'} /> → <UserText text={after || '–'} />
    </div>
  );
}
