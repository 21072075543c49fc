import { useQuery } from '@tanstack/react-query';
import { useEffectEvent, useLayoutEffect, useRef } from 'react';
import { t } from '../i18n';
import { Loaded } from '../ui/status';
import type { Options, Position, TextEditor } from './codemirror';
import type { Secrets } from './secrets';
import './editor.css';

interface Props extends Options {
  text: string;
  secrets?: Secrets;
  fault?: Position;
  onChange: (text: string) => void;
}

// After an upgrade the node no longer has the script that this page asks for.
const load = () =>
  import('./codemirror').then(
    ({ TextEditor }) => TextEditor,
    () => Promise.reject(new Error(t('The editor could not be loaded. Reload the page.'))),
  );

/** A text editor, whose code is loaded when the first one is shown. */
export function Editor(props: Props) {
  const library = useQuery({ queryKey: ['editor'], queryFn: load, staleTime: 'static', refetchInterval: false });
  return (
    <div className="editor">
      <Loaded query={{ data: props.secrets && library.data, error: library.error }}>
        {(Class) => <Mounted Class={Class} {...props} />}
      </Loaded>
    </div>
  );
}

function Mounted(props: Props & { Class: typeof TextEditor }) {
  const { Class, text, secrets, fault, onChange, label, type, readOnly, revealed } = props;
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<TextEditor>(null);
  const changed = useEffectEvent(onChange);
  useLayoutEffect(() => {
    editor.current = new Class(parent.current!, (edited) => changed(edited));
    return () => editor.current?.destroy();
  }, [Class]);
  useLayoutEffect(() => editor.current?.setText(text), [text]);
  useLayoutEffect(() => editor.current?.setSecrets(secrets), [text, secrets]);
  useLayoutEffect(
    () => editor.current?.setOptions({ label, type, readOnly, revealed }),
    [label, type, readOnly, revealed],
  );
  useLayoutEffect(() => editor.current?.setFault(fault), [fault]);
  return <div ref={parent} />;
}
