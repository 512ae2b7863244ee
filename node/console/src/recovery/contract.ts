// What the node says of its site's recovery from a lost disk.

export const RECOVERY_PATH = '/api/v1/recovery';

export interface Recovery {
  site: string;
  is_restoring: boolean;
  lost: { after: string; from_ms: number; until_ms: number } | null;
  unknown: { id: string; kind: string; at_ms: number; text_zh: string; text_en: string }[];
  number_suffix: string | null;
  may_confirm: boolean;
  safety: {
    single_copies: number;
    missing_copies: number;
    has_daily_backup: boolean;
    backup_age_s: number | null;
    has_backup_failed: boolean;
    relies_on_backup?: boolean;
  };
}
