// Reads entries of `places` as the configuration does, such as those that a refusal offers.
import assert from "node:assert/strict";
import { parse } from "yaml";
import { check, readSetting } from "../../../../src/core/config/settings.ts";
import type { Json } from "../../../../src/core/json/json.ts";
import type { ConfiguredPlace } from "../../../../src/core/ports/git.ts";
import { placesFor } from "../../../../src/features/git/locate/places.ts";
import type { Search } from "../../../../src/features/git/locate/wanted.ts";
import { place } from "../../../../src/integrations/system/git/place-settings.ts";

export const placeProblems = (entry: Json): string =>
  (place[check]?.(entry) ?? []).map(({ message }) => message).join();

/** `text` is a list in YAML. */
export function readPlaces(text: string): readonly ConfiguredPlace[] {
  return parse(text).map((entry: Json) => {
    assert.equal(placeProblems(entry), "");
    return readSetting(place, entry);
  });
}

export const withPlaces = (search: Search, text: string): Search => ({
  ...search,
  ...placesFor(readPlaces(text), { ...search.workload, cluster: "prod", environment: "production" }),
});

export const offeredEntries = (text: string): readonly string[] => text.match(/(?<=`)- \{ [^`]+ \}(?=`)/g) ?? [];
