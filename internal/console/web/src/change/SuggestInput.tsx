import { TextInput, type TextInputProps } from '@mantine/core';
import { useId } from 'react';

/** A text field that offers a list and also takes any other text. */
export function SuggestInput({ options, ...input }: TextInputProps & { options: string[] }) {
  const id = useId();
  return (
    <>
      <TextInput list={id} autoComplete="off" autoCapitalize="none" {...input} />
      <datalist id={id}>
        {[...new Set(options)].map((option) => (
          <option key={option} value={option} />
        ))}
      </datalist>
    </>
  );
}
