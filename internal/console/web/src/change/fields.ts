import { useState, type ChangeEvent } from 'react';

/** The text fields of a form: their values, and a function that gives an input the props of one. */
export function useFields<Values extends Record<string, string>>(initial: Values) {
  const [values, setValues] = useState(initial);
  const bind = (name: keyof Values) => ({
    value: values[name],
    onChange: ({ target: { value } }: ChangeEvent<HTMLInputElement | HTMLSelectElement>) =>
      setValues((before) => ({ ...before, [name]: value })),
  });
  return [values, bind] as const;
}
