// The port for the operator's log. Messages are constant, and values go into fields.

export type LogFields = Readonly<Record<string, string | number | boolean | null | undefined | Error>>;

export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** How many lines could not be written so far, where that is known. */
  lost?(): number;
}
