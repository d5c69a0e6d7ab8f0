// Follows what the bot shows while a guide is played, and finds the guide's quotes in it.
import { formatForm, formatMessage } from "../../../demo/say/text.ts";
import type { LocalSlack } from "../../../demo/slack/local-slack.ts";
import type { Message } from "../../../demo/slack/records.ts";
import { stillWaitingPrefix } from "../../../src/integrations/slack/receive/still-waiting.ts";

interface Shown {
  readonly text: string;
  /** Null for a form. */
  readonly message: Message | null;
}

const ids = /\b(r|fz)-[0-9a-z]{4,7}\b/g;
const refusal = /^⛔|Did you mean/;
export const timeoutMs = 60_000;

/** Without formatting, and with all ids of a kind alike. */
const plain = (text: string): string =>
  text
    .replaceAll(ids, "$1-ID")
    .replaceAll(/[*`\\]/g, "")
    .replaceAll(/\s+/g, " ");

/** In a quote, “…” stands for any text. */
export function hasQuote(text: string, quote: string): boolean {
  const parts = plain(quote).split("…");
  return new RegExp(parts.map((part) => part.trim().replaceAll(/\W/g, "\\$&")).join(".*")).test(plain(text));
}

export class Screen {
  readonly #slack: LocalSlack;
  readonly #shown: Shown[] = [];
  readonly #quotes: string[] = [];
  #stepStart = 0;

  constructor(slack: LocalSlack) {
    this.#slack = slack;
    const channelName = (id: string): string => slack.channel(id)?.name ?? id;
    slack.listen((change) => {
      if (change.kind === "modal")
        this.#shown.push({ text: formatForm(change.view.view, channelName).join("\n"), message: null });
      if (change.kind !== "message" || change.message.text.startsWith(stillWaitingPrefix)) return;
      const { message } = change;
      if (message.user === slack.botUser && channelName(message.channel) !== "countersign-audit")
        this.#shown.push({ text: formatMessage(message, channelName).join("\n"), message });
    });
  }

  /** From now on, what was shown before fits no quote. */
  startStep(): void {
    this.#stepStart = this.#shown.length;
  }

  async waitForQuote(quote: string): Promise<Message | null> {
    const find = (): Shown | undefined => this.#shown.slice(this.#stepStart).find(({ text }) => hasQuote(text, quote));
    this.#quotes.push(quote);
    return (await this.#slack.waitUntil(find, "The quote", timeoutMs)).message;
  }

  async waitForPrivateAnswer(): Promise<void> {
    const isPrivate = ({ message }: Shown): boolean => message === null || message.ephemeralTo !== undefined;
    await this.#slack.waitUntil(() => this.#shown.slice(this.#stepStart).find(isPrivate), "An answer", timeoutMs);
  }

  /** A card gets its buttons a moment after it is posted. */
  async waitForNewestCard(): Promise<void> {
    const id = this.withRealIds("r-4k7m2qx");
    const isCard = ({ text }: Shown): boolean => text.includes(id) && text.includes("Cancel]");
    await this.#slack.waitUntil(() => this.#shown.find(isCard), `The card of ${id}`, timeoutMs);
  }

  /** A guide's example id stands for the newest one of its kind. */
  withRealIds(line: string): string {
    const seen = [...new Set(this.#shown.flatMap(({ text }) => text.match(ids) ?? []))];
    return line.replaceAll(ids, (example, kind) => seen.findLast((id) => id.startsWith(`${kind}-`)) ?? example);
  }

  unquotedRefusals(): readonly string[] {
    const isQuoted = (text: string): boolean => this.#quotes.some((quote) => hasQuote(text, quote));
    return this.#shown.map(({ text }) => text).filter((text) => refusal.test(text) && !isQuoted(text));
  }

  /** A post in an incident's channel may come late and have a refusal's icon. It answers no line typed elsewhere. */
  recentRefusals(mayBeInIncident: boolean): readonly string[] {
    const isInIncident = ({ message }: Shown): boolean =>
      message !== null && this.#slack.channel(message.channel)?.name.startsWith("inc-") === true;
    return this.#shown
      .slice(this.#stepStart)
      .filter((shown) => refusal.test(shown.text) && (mayBeInIncident || !isInIncident(shown)))
      .map(({ text }) => text);
  }

  recentText(): string {
    return this.#shown
      .slice(this.#stepStart)
      .map(({ text }) => text)
      .join("\n\n");
  }
}
