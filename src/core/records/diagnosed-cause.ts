// Types for a diagnosed cause, with the fields that a resulting request needs.

export interface DiagnosedCause {
  readonly says: string;
  /** The same text without the quoted log line, if it has one. */
  readonly withoutLog: string | null;
  readonly usesSignals: boolean;
  /** The database that it tells about. */
  readonly database?: string;
  /** It may make something fail later. */
  readonly isRisk: boolean;
  /** The objects that it is about. */
  readonly about: readonly NamedObject[];
  /** The commands that the diagnosis offers for it. */
  readonly offers: readonly { readonly verb: string; readonly command: string; readonly on: NamedObject }[];
}

export interface NamedObject {
  readonly cluster: string;
  /** The kind as in manifests. */
  readonly kind: string;
  /** "" for kinds that are in no namespace. */
  readonly namespace: string;
  readonly name: string;
}
