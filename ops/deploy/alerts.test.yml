# promtool test rules alerts.test.yml: every alert fires when it should, and none at a quiet site.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: everything is wrong
    interval: 1m
    input_series:
      - { series: 'up{job="weir", instance="r3"}', values: "0x60" }
      - { series: 'weir_raft_leader_known{instance="r5"}', values: "0x60" }
      - { series: 'weir_raft_stopped{instance="r5"}', values: "1x60" }
      - { series: 'weir_backup_configured{instance="r3"}', values: "0x60" }
      - { series: 'weir_backup_failed{instance="r5"}', values: "1x60" }
      - { series: 'weir_backup_age_seconds{instance="r5"}', values: "130000+60x60" }
      - { series: 'weir_journal_unrecorded{instance="r5"}', values: "1x60" }
      - { series: 'weir_link_connected{instance="r5", peer="r3"}', values: "0x60" }
      - { series: 'weir_link_connected{instance="hq1", peer="r3"}', values: "0x60" }
      - { series: 'weir_pages_total{instance="r5", result="failed"}', values: "0x55 1x5" }
      - { series: 'weir_alarms_unacknowledged{instance="r5"}', values: "0x50 1x10" }
      - { series: 'weir_queue_longest_wait_seconds{instance="r5", queue="5800"}', values: "0x53 60+60x5 0" }
      - { series: 'weir_sip_calls_total{instance="r5", outcome="in_barred"}', values: "0x50 0+1x10" }
      - { series: 'weir_sip_calls_total{instance="r5", outcome="abroad"}', values: "0x50 0+2x10" }
      - { series: 'weir_carrier_up{instance="r5", line="5290"}', values: "1x50 0x10" }
      - { series: 'weir_radio_connected{instance="r5", radio="5190"}', values: "1x50 0x10" }
      - { series: 'weir_sip_registrations{instance="r5"}', values: "8x40 5x20" }
      - { series: 'weir_sounds{instance="r5"}', values: "9x60" }
      - { series: 'weir_sounds_staged{instance="r5"}', values: "8x60" }
      - { series: 'weir_media_thread_deaths_total{instance="r5", thread="video"}', values: "0x55 1x5" }
      - { series: 'weir_disk_free_bytes{instance="r5"}', values: "3000000000-50000000x60" }
      - { series: 'weir_disk_size_bytes{instance="r5"}', values: "100000000000x60" }
      - { series: 'weir_devices_unregistered{instance="r5", kind="loudspeaker"}', values: "0x40 1x20" }
      - { series: 'weir_trunk_frames_total{instance="r5", fate="received"}', values: "0+2700x60" }
      - { series: 'weir_trunk_frames_total{instance="r5", fate="missing"}', values: "0+300x60" }
      - { series: 'weir_console_phone_loss_ratio{instance="r5", direction="from"}', values: "0.08x60" }
      - { series: 'weir_clock_timestamp_seconds{instance="r5"}', values: "0+60x49 6600+60x10" }
      - { series: 'weir_rtp_late_frames_total{instance="r5"}', values: "0x50 0+10x10" }
      - { series: 'weir_certificate_expiry_timestamp_seconds{instance="r5", certificate="https"}', values: "1000000x60" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="WeirNodeDown"}', value: 1 }
          - { labels: '{alertname="WeirNoLeader"}', value: 1 }
          - { labels: '{alertname="WeirConsensusStopped"}', value: 1 }
          - { labels: '{alertname="WeirJournalFailed"}', value: 1 }
          - { labels: '{alertname="WeirPeerSilent"}', value: 1 }
          - { labels: '{alertname="WeirPageFailed"}', value: 1 }
          - { labels: '{alertname="WeirAlarmUnacknowledged"}', value: 1 }
          - { labels: '{alertname="WeirQueueWaitLong"}', value: 1 }
          - { labels: '{alertname="WeirCallsBarred"}', value: 1 }
          - { labels: '{alertname="WeirLineDown"}', value: 1 }
          - { labels: '{alertname="WeirRadioDown"}', value: 1 }
          - { labels: '{alertname="WeirCallsAbroad"}', value: 1 }
          - { labels: '{alertname="WeirDevicesGone"}', value: 1 }
          - { labels: '{alertname="WeirSoundsMissing"}', value: 1 }
          - { labels: '{alertname="WeirMediaThreadFailed"}', value: 1 }
          - { labels: '{alertname="WeirDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="WeirDiskFills"}', value: 1 }
          - { labels: '{alertname="WeirLoudspeakersSilent"}', value: 1 }
          - { labels: '{alertname="WeirNoBackup"}', value: 1 }
          - { labels: '{alertname="WeirBackupFailed"}', value: 1 }
          - { labels: '{alertname="WeirBackupOld"}', value: 1 }
          - { labels: '{alertname="WeirIntersiteVoicePoor"}', value: 1 }
          - { labels: '{alertname="WeirConsoleVoicePoor"}', value: 1 }
          - { labels: '{alertname="WeirNodeTooSlow"}', value: 1 }
          - { labels: '{alertname="WeirClockWrong"}', value: 1 }
          - { labels: '{alertname="WeirCertificateEnds"}', value: 1 }

  - name: a quiet site whose devices move to the other node of the pair
    interval: 1m
    input_series:
      - { series: 'up{job="weir", instance="r3a"}', values: "1x60" }
      - { series: 'weir_raft_leader_known{instance="r3a"}', values: "1x60" }
      - { series: 'weir_raft_stopped{instance="r3a"}', values: "0x60" }
      - { series: 'weir_backup_configured{instance="r3a"}', values: "1x60" }
      - { series: 'weir_backup_configured{instance="r3b"}', values: "0x60" }
      - { series: 'weir_backup_failed{instance="r3a"}', values: "0x60" }
      - { series: 'weir_backup_age_seconds{instance="r3a"}', values: "86400+60x60" }
      - { series: 'weir_journal_unrecorded{instance="r3a"}', values: "0x60" }
      - { series: 'weir_link_connected{instance="r3a", peer="r3b"}', values: "1x60" }
      - { series: 'weir_pages_total{instance="r3a", result="done"}', values: "0+1x60" }
      - { series: 'weir_pages_total{instance="r3a", result="failed"}', values: "2x60" }
      - { series: 'weir_alarms_unacknowledged{instance="r3a"}', values: "0x50 1x3 0x6" }
      - { series: 'weir_queue_longest_wait_seconds{instance="r3a", queue="5800"}', values: "0x40 400 0x13 60+60x4" }
      - { series: 'weir_sip_calls_total{instance="r3a", outcome="in_barred"}', values: "0x50 2x10" }
      - { series: 'weir_sip_calls_total{instance="r3a", outcome="abroad"}', values: "0x50 2x10" }
      - { series: 'weir_carrier_up{instance="r3a", line="5290"}', values: "0x2 1x58" }
      - { series: 'weir_radio_connected{instance="r3a", radio="5190"}', values: "1x40 0x20" }
      - { series: 'weir_radio_connected{instance="r3b", radio="5190"}', values: "0x40 1x20" }
      - { series: 'weir_sip_registrations{instance="r3a"}', values: "8x40 0x20" }
      - { series: 'weir_sip_registrations{instance="r3b"}', values: "0x40 8x20" }
      - { series: 'weir_sounds{instance="r3a"}', values: "9x60" }
      - { series: 'weir_sounds_staged{instance="r3a"}', values: "9x60" }
      - { series: 'weir_media_thread_deaths_total{instance="r3a", thread="video"}', values: "1x60" }
      - { series: 'weir_disk_free_bytes{instance="r3a"}', values: "50000000000-1000000x60" }
      - { series: 'weir_disk_size_bytes{instance="r3a"}', values: "100000000000x60" }
      - { series: 'weir_devices_unregistered{instance="r3a", kind="loudspeaker"}', values: "0x40 9x5 0x15" }
      - { series: 'weir_devices_unregistered{instance="r3a", kind="telephone"}', values: "3x60" }
      - { series: 'weir_trunk_frames_total{instance="r3a", fate="received"}', values: "0+3000x60" }
      - { series: 'weir_trunk_frames_total{instance="r3a", fate="concealed"}', values: "0+30x60" }
      - { series: 'weir_console_phone_loss_ratio{instance="r3a", direction="from"}', values: "0.01x60" }
      - { series: 'weir_clock_timestamp_seconds{instance="r3a"}', values: "2+60x60" }
      - { series: 'weir_rtp_late_frames_total{instance="r3a"}', values: "0+1x60" }
      - { series: 'weir_certificate_expiry_timestamp_seconds{instance="r3a", certificate="https"}', values: "9000000x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 1h, exp_samples: [] }
