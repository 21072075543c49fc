import { Button, Code, CopyButton } from '@mantine/core';
import { t } from '../i18n';

/** A text that one click selects whole. */
export function Snippet({ text }: { text: string }) {
  return (
    <Code className="user-text" display="block" p="sm" style={{ userSelect: 'all', whiteSpace: 'pre-wrap' }}>
      {text}
    </Code>
  );
}

/** Absent under plain HTTP, for which browsers have no clipboard. */
export function Copy({ text, size }: { text: string; size?: string }) {
  return (
    isSecureContext && (
      <CopyButton value={text}>
        {({ copied, copy }) => (
          <Button variant="default" size={size} onClick={copy}>
            {copied ? t('Copied') : t('Copy')}
          </Button>
        )}
      </CopyButton>
    )
  );
}
