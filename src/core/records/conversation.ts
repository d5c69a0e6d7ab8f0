// Types for what people have recently named in a channel, so that “it” can refer to it.

/** A target as a command spelled it. It is resolved again, with the reader's rights, each time it is used. */
export interface SpelledTarget {
  /** The verb whose kinds apply to a bare name. `request` for a request's id. */
  readonly verb: string;
  readonly text: string;
  readonly cluster: string | null;
  readonly namespace: string | null;
}

export interface ConversationLine {
  readonly at: number;
  /** The thread in which it was typed. */
  readonly threadTs: string | null;
  /** The message that held it, which may start a thread. Absent for a slash command. */
  readonly ts?: string;
  /** Empty if it was about something that no pronoun can stand for. */
  readonly targets: readonly SpelledTarget[];
  /** The command without its reason. Absent if it may hold a secret. */
  readonly command?: string;
  /** For a diagnosis: the changes that it offered. */
  readonly fixes?: readonly string[];
  /** For an answer that everybody saw: a digest of its first line. */
  readonly answer?: string;
}

/** One person's lines in a channel, or a channel's public answers. */
export interface Conversation {
  readonly id: string;
  readonly at: number;
  /** The newest first. */
  readonly lines: readonly ConversationLine[];
}
