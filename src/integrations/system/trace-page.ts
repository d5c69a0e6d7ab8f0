// The setting for the URL at which people open traces, if the bot reaches the server at another one.
import * as s from "../../core/config/settings.ts";

export const pageAddress = s.kind<string>({ type: "string", pattern: "^https?://[^ @?#]{1,300}$" });
