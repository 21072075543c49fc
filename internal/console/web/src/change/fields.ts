import { useState, type ChangeEvent } from 'react';

type Texts = Record<string, string>;

/** The values of a form after another change: those that were edited or removed stay so, and the others follow it. */
export function merged<Values extends Texts>(mine: Values, present: Values, before: Values) {
  const [ours, theirs, old] = [mine, present, before].map((values) => new Map(Object.entries(values)));
  const entries = Object.keys({ ...mine, ...present }).map((name) => {
    const edited = ours!.get(name) !== old!.get(name);
    return [name, (edited ? ours : theirs)!.get(name)];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as Values;
}

/** The text fields of a form: their values, a function that gives an input the props of one, and one that merges. */
export function useFields<Values extends Texts>(initial: Values) {
  const [values, setValues] = useState(initial);
  const bind = (name: keyof Values) => ({
    value: values[name],
    onChange: ({ target: { value } }: ChangeEvent<HTMLInputElement | HTMLSelectElement>) =>
      setValues((before) => ({ ...before, [name]: value })),
  });
  const rebase = (present: Values, before: Values) => setValues((mine) => merged(mine, present, before));
  return [values, bind, rebase] as const;
}
