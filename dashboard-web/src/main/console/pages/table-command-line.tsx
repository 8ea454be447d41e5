/** A command line like redis-cli. Its history stays in this page's memory, because commands can contain secrets. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { bytes, list, read, send, type Command } from '../data/client';
import { completions, parseLine, resultText, transactionText } from '../data/line';
import { useAsked } from '../live/asked';
import { Confirm } from '../ui/dialog';
import { Button, Card } from '../ui/parts';
import { t } from '../words/words';

const MAX_ENTRIES = 100;
const MAX_REPLY_CHARS = 100_000;
const FLUSH = /^\s*flush(all|db)\b/i;

interface Entry {
  id: number;
  line: string;
  reply: string;
}

/** Each request has a session of its own, so the commands after MULTI wait here for EXEC. */
async function replyTo(table: string, line: string, transaction: { current?: Command[] }): Promise<string> {
  const command = parseLine(line);
  if (!command) return `(error) ${t('cli.quotes')}`;
  const name = command[0]?.toUpperCase();
  const queued = transaction.current;
  if (name === 'MULTI') {
    transaction.current ??= [];
    return queued ? '(error) ERR MULTI calls can not be nested' : 'OK';
  }
  if (name === 'EXEC' || name === 'DISCARD') {
    transaction.current = undefined;
    if (!queued) return `(error) ERR ${name} without MULTI`;
    return name === 'DISCARD' ? 'OK' : transactionText(queued.length === 0 ? [] : await send(table, queued, true));
  }
  if (!queued) return (await send(table, [command], false)).map((result) => resultText(result, command)).join('');
  queued.push(command);
  return 'QUEUED';
}

export function TableCommandLine({ table }: { table: string }): JSX.Element {
  const [entries, setEntries] = useState<Entry[]>([]);
  const [line, setLine] = useState('');
  const [busy, setBusy] = useState(false);
  const [confirming, setConfirming] = useState(false);
  const transaction = useRef<Command[] | undefined>(undefined);
  const stepsBackRef = useRef(0);
  // COMMAND LIST is answered by the gateway, and wakes no table.
  const names = useAsked(async () => list((await read({ name: table }, ['COMMAND', 'LIST']))[0]).map(bytes), [table]).value ?? [];
  const offered = completions(line, names);
  const run = async (): Promise<void> => {
    setBusy(true);
    setLine('');
    stepsBackRef.current = 0;
    const whole = await replyTo(table, line, transaction).catch((error: unknown) => `(error) ${error instanceof Error ? error.message : String(error)}`);
    const reply = whole.length > MAX_REPLY_CHARS ? `${whole.slice(0, MAX_REPLY_CHARS)}\n${t('cli.cut')}` : whole;
    setEntries((before) => [{ id: (before[0]?.id ?? 0) + 1, line, reply }, ...before].slice(0, MAX_ENTRIES));
    setBusy(false);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const [completed] = offered;
    if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
      event.preventDefault();
      stepsBackRef.current = Math.min(entries.length, Math.max(0, stepsBackRef.current + (event.key === 'ArrowUp' ? 1 : -1)));
      setLine(entries[stepsBackRef.current - 1]?.line ?? '');
    } else if (event.key === 'Tab' && !event.shiftKey && completed !== undefined && !line.endsWith(' ')) {
      event.preventDefault();
      setLine(`${completed} `);
    }
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (busy || line.trim() === '') return;
    if (FLUSH.test(line)) setConfirming(true);
    else void run();
  };
  return (
    <Card class="stack">
      <div class="transcript" role="log" aria-label={t('cli.replies')} tabIndex={0}>
        <div>{entries.toReversed().map((entry) => <pre key={entry.id}><b>{`> ${entry.line}`}</b>{`\n${entry.reply}`}</pre>)}</div>
      </div>
      <form class="prompt" onSubmit={submit}>
        <input aria-label={t('command')} value={line} placeholder={transaction.current ? t('cli.inTransaction') : 'GET greeting'} autocomplete="off" spellcheck={false} autofocus
          onInput={(event) => setLine(event.currentTarget.value)} onKeyDown={onKeyDown} />
        <Button kind="main" type="submit" busy={busy}>{t('cli.run')}</Button>
      </form>
      <p class="hint">{offered.length > 0 ? offered.join(' · ') : t('cli.hint')}</p>
      {confirming && <Confirm title={line.trim()} text={t('cli.flush', { table })} action={t('cli.run')} order={run} onClose={() => setConfirming(false)} />}
    </Card>
  );
}
