// Loaded on demand: only scripts that are loaded so may import this file. Others may import its types.
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { StreamLanguage, syntaxHighlighting, type StreamParser } from '@codemirror/language';
import { json } from '@codemirror/legacy-modes/mode/javascript';
import { properties } from '@codemirror/legacy-modes/mode/properties';
import { toml } from '@codemirror/legacy-modes/mode/toml';
import { html, xml } from '@codemirror/legacy-modes/mode/xml';
import { yaml } from '@codemirror/legacy-modes/mode/yaml';
import { search, searchKeymap } from '@codemirror/search';
import {
  Compartment,
  EditorState,
  StateEffect,
  StateField,
  Text,
  Transaction,
  type Extension,
} from '@codemirror/state';
import {
  Decoration,
  EditorView,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  ViewPlugin,
  WidgetType,
  type DecorationSet,
  type ViewUpdate,
} from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { getNonce } from 'get-nonce';
import { language } from '../i18n';
import { spellCharacter } from '../i18n/format';
import { Layout } from './lines';
import { mask, wholeLines, type Secrets, type Span } from './secrets';

const parsers: Record<string, StreamParser<unknown>> = { json, properties, toml, html, xml, yaml };
const languages = new Map(Object.entries(parsers).map(([type, parser]) => [type, StreamLanguage.define(parser)]));

const chinese = {
  Find: '查找',
  Replace: '替换',
  next: '下一个',
  previous: '上一个',
  all: '全部',
  'match case': '区分大小写',
  regexp: '正则表达式',
  'by word': '全词匹配',
  replace: '替换',
  'replace all': '全部替换',
  close: '关闭',
  'Go to line': '跳转到行',
  go: '跳转',
};

const visibleControls = highlightSpecialChars({
  addSpecialChars: /[\p{Bidi_Control}\u2060]/u,
  render: (code) =>
    Object.assign(document.createElement('span'), { className: 'control', textContent: spellCharacter(code) }),
});

class MaskWidget extends WidgetType {
  toDOM = () => Object.assign(document.createElement('span'), { className: 'mask', textContent: mask });
  ignoreEvent = () => false;
}

const maskDecoration = Decoration.replace({ widget: new MaskWidget() });

function masksOf(doc: Text, lines: Span[][]) {
  const ranges = lines.flatMap((spans, i) =>
    spans.map(([from, to]) => maskDecoration.range(doc.line(i + 1).from + from, doc.line(i + 1).from + to)),
  );
  return Decoration.set(ranges);
}

/** What shows a part of a text that cannot be edited. Its lines are numbered from first on. */
export function excerpt(label: string, lines: string[], secrets: Span[][], first: number) {
  const doc = Text.of(lines.length > 0 ? lines : ['']);
  const extensions = [
    EditorView.cspNonce.of(getNonce() ?? ''),
    lineNumbers({ formatNumber: (n) => String(n + first - 1) }),
    EditorView.lineWrapping,
    visibleControls,
    EditorView.decorations.of(masksOf(doc, secrets)),
    EditorState.readOnly.of(true),
    EditorView.editable.of(false),
    EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
  ];
  return { doc, extensions };
}

const answered = StateEffect.define<Secrets | undefined>();

/** The masks of the node's last answer, which move with edits until the next. Lines that it has not seen are masked whole. */
const found = StateField.define<{ answer?: Secrets; all: DecorationSet }>({
  create: ({ doc }) => ({ all: masksOf(doc, wholeLines(doc.toJSON())) }),
  update(before, { changes, effects, newDoc }) {
    const answer: Secrets | undefined = effects.find((effect) => effect.is(answered))?.value ?? before.answer;
    if (answer === before.answer && changes.empty) return before;
    if (answer?.content.length === newDoc.length && answer.content === newDoc.toString())
      return { answer, all: masksOf(newDoc, answer.spans) };
    let all = before.all.map(changes);
    changes.iterChanges((_from, _to, start, _end, inserted) => {
      if (inserted.lines === 1) return; // it is in the line of the cursor
      const pasted = [...inserted.toString().matchAll(/\S.*/g)];
      all = all.update({
        add: pasted.map((line) => maskDecoration.range(start + line.index, start + line.index + line[0].length)),
      });
    });
    return { answer, all };
  },
});

/** Draws a mask over each secret, except in the line of the cursor: nobody can edit what they do not see. */
class Masks {
  shown: DecorationSet;
  /** Until the user has clicked or typed, the cursor is not where they put it, and reveals nothing. */
  #used = false;

  constructor({ state }: EditorView) {
    this.shown = state.field(found).all;
  }

  update({ state, transactions, view }: ViewUpdate) {
    this.#used ||= transactions.some((transaction) => transaction.annotation(Transaction.userEvent));
    this.shown = state.field(found).all;
    if (!this.#used || !view.hasFocus) return;
    // Only the ends of a selection, so that Select all does not show every secret.
    const { anchor, head } = state.selection.main;
    for (const { from, to } of [state.doc.lineAt(anchor), state.doc.lineAt(head)])
      this.shown = this.shown.update({ filterFrom: from, filterTo: to, filter: () => false });
  }
}

const masks = ViewPlugin.fromClass(Masks, {
  decorations: ({ shown }) => shown,
  provide: (plugin) => EditorView.atomicRanges.of((view) => view.plugin(plugin)?.shown ?? Decoration.none),
});

/** A place in a text. Both count from 1, the column in characters. */
export interface Position {
  line?: number;
  column?: number;
}

export interface Options {
  label: string;
  type: string;
  readOnly: boolean;
  /** Shows secrets instead of masks. */
  revealed: boolean;
}

/** CodeMirror on a text whose line ends and byte order mark it preserves. */
export class TextEditor {
  readonly #view: EditorView;
  readonly #onChange: (text: string) => void;
  readonly #options = new Compartment();
  readonly #fault = new Compartment();
  #text: string | undefined;

  constructor(parent: HTMLElement, onChange: (text: string) => void) {
    this.#onChange = onChange;
    this.#view = new EditorView({ parent, extensions: EditorView.cspNonce.of(getNonce() ?? '') });
  }

  /** Shows a text. Unless it is the one being edited, the undo history starts anew. */
  setText(text: string) {
    if (text === this.#text) return;
    this.#text = text;
    const layout = new Layout(text);
    const extensions = [
      EditorView.cspNonce.of(getNonce() ?? ''),
      EditorState.phrases.of(language.get() === 'en' ? {} : chinese),
      lineNumbers(),
      highlightActiveLineGutter(),
      EditorView.lineWrapping,
      history(),
      search({ top: true }),
      visibleControls,
      found,
      syntaxHighlighting(classHighlighter),
      keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap, indentWithTab]),
      this.#options.of(this.#options.get(this.#view.state) ?? []),
      this.#fault.of([]),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) this.#onChange((this.#text = layout.spell(state.doc.toJSON())));
      }),
    ];
    this.#view.setState(EditorState.create({ doc: layout.lines.join('\n'), extensions }));
  }

  setSecrets(secrets: Secrets | undefined) {
    if (secrets !== this.#view.state.field(found).answer) this.#view.dispatch({ effects: answered.of(secrets) });
  }

  setOptions({ label, type, readOnly, revealed }: Options) {
    const options: Extension = [
      languages.get(type) ?? [],
      revealed ? [] : masks,
      EditorState.readOnly.of(readOnly),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
    ];
    this.#view.dispatch({ effects: this.#options.reconfigure(options) });
  }

  /** Marks the line of a syntax error and puts the cursor at its column. */
  setFault(at: Position | undefined) {
    if (!at?.line) return this.#view.dispatch({ effects: this.#fault.reconfigure([]) });
    const { doc } = this.#view.state;
    const line = doc.line(Math.min(at.line, doc.lines));
    const anchor = line.from + [...line.text].slice(0, (at.column ?? 1) - 1).join('').length;
    const mark = EditorView.decorations.of(Decoration.set(Decoration.line({ class: 'fault' }).range(line.from)));
    this.#view.dispatch({
      selection: { anchor },
      effects: [this.#fault.reconfigure(mark), EditorView.scrollIntoView(anchor, { y: 'center' })],
    });
  }

  destroy() {
    this.#view.destroy();
  }
}
