// The address that people open traces at, where the bot reaches the server by another one.
import * as s from "../../core/config/settings.ts";

export const pageAddress = s.kind<string>({ type: "string", pattern: "^https?://[^ @?#]{1,300}$" });
