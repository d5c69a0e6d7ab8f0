// Patterns for vendor tokens with a known prefix.
// Refusal and redaction share this list, so the two can't drift apart.

export interface VendorToken {
  readonly kind: string;
  /** A text without any of these cannot match. */
  readonly hints: readonly string[];
  /** Means the same in RE2 and JavaScript: it starts with a fixed text, is bounded, and has no lookaround. */
  readonly pattern: RegExp;
}

const token = (kind: string, hints: string, pattern: RegExp): VendorToken => ({
  kind,
  hints: hints.split(" "),
  pattern,
});

/** The prefixes are those that secretlint's recommended rules know. */
export const vendorTokens: readonly VendorToken[] = [
  token("SendGrid key", "SG.", /\bSG\.[\w-]{16,32}\.[\w-]{32,64}/),
  token("OpenAI key", "T3BlbkFJ", /\bsk-[\w-]{20,90}T3BlbkFJ[\w-]{20,90}/),
  token("Anthropic key", "sk-ant-", /\bsk-ant-[a-z]{3,5}\d\d-[\w-]{80,140}/),
  token("Groq key", "gsk_", /\bgsk_[A-Za-z0-9]{52}/),
  token("Hugging Face token", "hf_", /\bhf_[A-Za-z0-9]{34,40}\b/),
  token("Linear key", "lin_api_", /\blin_api_[A-Za-z0-9]{32,128}/),
  token("Notion token", "ntn_", /\bntn_\d{11}[A-Za-z0-9]{35}/),
  token("Shopify token", "shp", /\bshp(?:pa|ca|at|ss)_[A-Za-z0-9]{32,64}/),
  token("Grafana token", "glsa_ glc_", /\bgl(?:sa_[A-Za-z0-9]{32}_[A-Fa-f0-9]{8}|c_[A-Za-z0-9+/]{32,400}={0,2})/),
  token("1Password token", "ops_ey", /\bops_ey[A-Za-z0-9+/]{100,1000}={0,2}/),
  token("Vault token", "hvs. hvb. hvr.", /\bhv[sbr]\.(?:[\w-]{90,300}|[A-Z0-9][A-Za-z0-9]{23}\b)/),
  token("Vercel token", "vcp_ vci_ vca_ vcr_ vck_", /\bvc[piark]_[A-Za-z0-9]{24,60}/),
  token("Databricks token", "dapi", /\bdapi[a-f0-9]{32}\b/),
  token("Docker token", "dckr_pat_", /\bdckr_pat_[\w-]{27,64}/),
  token("Figma token", "figd_", /\bfigd_[\w-]{40,200}/),
  token("Cloudflare token", "cfk_ cfut_ cfat_", /\bcf(?:k|ut|at)_[A-Za-z0-9]{48}/),
  token("Tailscale key", "tskey-", /\btskey-[a-z]{3,10}-[A-Za-z0-9]{8,20}-[A-Za-z0-9]{20,64}/),
];
