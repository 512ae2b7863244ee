//! What stations measure (要素), each in its one unit.

use super::keyword::words;

words! {
    /// Stored readings name it by its position, so new ones go to the end.
    Element {
        Level = "level", "水位";
        /// Below a dam or a gate.
        Tailwater = "tailwater", "下游水位";
        Flow = "flow", "流量";
        Inflow = "inflow", "入库流量";
        Outflow = "outflow", "出库流量";
        Storage = "storage", "蓄水量";
        /// The rain that fell in the minutes before the reading.
        Rain = "rain", "雨量";
        /// Since 08:00.
        RainToday = "rain_today", "当日雨量";
        /// A counter.
        RainTotal = "rain_total", "累计雨量";
        GateOpening = "gate_opening", "闸门开度";
        GatesOpen = "gates_open", "开闸孔数";
        WaterTemperature = "water_temperature", "水温";
        Ph = "ph", "pH 值";
        Oxygen = "oxygen", "溶解氧";
        Conductivity = "conductivity", "电导率";
        Turbidity = "turbidity", "浊度";
        Permanganate = "permanganate", "高锰酸盐指数";
        Ammonia = "ammonia", "氨氮";
        Phosphorus = "phosphorus", "总磷";
        Nitrogen = "nitrogen", "总氮";
        Voltage = "voltage", "电源电压";
        /// The lower 16 bits of SL 651's ZT.
        Status = "status", "测站状态";
        ForecastLevel = "forecast_level", "预报水位";
        ForecastFlow = "forecast_flow", "预报流量";
        /// Through the gates, without spillway and turbines.
        GateFlow = "gate_flow", "过闸流量";
        /// A storm's rain. Its length is not given, so it is part of no sum of rain.
        StormRain = "storm_rain", "暴雨量";
    }
}

impl Element {
    fn name_and_unit(self) -> (&'static str, &'static str) {
        match self {
            Self::Level => ("level", "m"),
            Self::Tailwater => ("tailwater level", "m"),
            Self::Flow => ("flow", "m³/s"),
            Self::Inflow => ("inflow", "m³/s"),
            Self::Outflow => ("outflow", "m³/s"),
            Self::Storage => ("storage", "10⁶ m³"),
            Self::Rain => ("rain", "mm"),
            Self::RainToday => ("rain since 08:00", "mm"),
            Self::RainTotal => ("rain counter", "mm"),
            Self::GateOpening => ("gate opening", "m"),
            Self::GatesOpen => ("gates open", ""),
            Self::WaterTemperature => ("water temperature", "°C"),
            Self::Ph => ("pH", ""),
            Self::Oxygen => ("dissolved oxygen", "mg/L"),
            Self::Conductivity => ("conductivity", "µS/cm"),
            Self::Turbidity => ("turbidity", "NTU"),
            Self::Permanganate => ("permanganate index", "mg/L"),
            Self::Ammonia => ("ammonia nitrogen", "mg/L"),
            Self::Phosphorus => ("total phosphorus", "mg/L"),
            Self::Nitrogen => ("total nitrogen", "mg/L"),
            Self::Voltage => ("supply voltage", "V"),
            Self::Status => ("station status", ""),
            Self::ForecastLevel => ("forecast level", "m"),
            Self::ForecastFlow => ("forecast flow", "m³/s"),
            Self::GateFlow => ("flow through the gates", "m³/s"),
            Self::StormRain => ("rain of a storm", "mm"),
        }
    }

    pub fn en(self) -> &'static str {
        self.name_and_unit().0
    }

    pub fn unit(self) -> &'static str {
        self.name_and_unit().1
    }

    /// Whether it came with format level 3. Older nodes cannot read a block that holds it.
    pub fn is_third_level(self) -> bool {
        matches!(self, Self::GateFlow | Self::StormRain)
    }

    pub fn is_forecast(self) -> bool {
        matches!(self, Self::ForecastLevel | Self::ForecastFlow)
    }

    /// Whether it is a height above the station's datum.
    pub fn is_level(self) -> bool {
        matches!(self, Self::Level | Self::Tailwater | Self::ForecastLevel)
    }

    pub fn is_rain(self) -> bool {
        matches!(self, Self::Rain | Self::RainToday | Self::RainTotal)
    }
}
