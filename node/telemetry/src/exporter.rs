//! Sends traces to a collector with OTLP over gRPC. The address and all other settings come from the environment, in
//! the variables defined by OpenTelemetry.
//!
//! Traces never stop a process: without a usable setting or a collector, it works without them and says so in its log.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::Context as _;
use opentelemetry::KeyValue;
use opentelemetry::trace::TracerProvider as _;
use opentelemetry_otlp::{SpanExporter, WithExportConfig, WithTonicConfig};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{Sampler, SdkTracer, SdkTracerProvider, SpanData, SpanExporter as Exporter};
use tonic::transport::{Certificate, ClientTlsConfig, Identity};
use tracing::Subscriber;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::Layer;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::registry::LookupSpan;

use crate::environment::ExporterSettings;

/// Exporter of this process's traces.
#[derive(Debug)]
pub struct TraceExporter {
    provider: SdkTracerProvider,
}

/// Traces of a process that starts. The log starts later, because it needs them.
#[derive(Debug)]
pub struct StartedTraces<T> {
    /// `None` if the environment has no address for traces, or an unusable one.
    pub traces: Option<T>,
    /// Sentences about settings that have no effect, for the log.
    pub remarks: Vec<String>,
}

impl<T> StartedTraces<T> {
    /// Writes the remarks to the log, as soon as there is one.
    pub fn log_remarks(&self) {
        for remark in &self.remarks {
            tracing::warn!("traces: {remark}");
        }
    }

    pub(crate) fn map<U>(self, change: impl FnOnce(T) -> U) -> StartedTraces<U> {
        StartedTraces { traces: self.traces.map(change), remarks: self.remarks }
    }
}

impl TraceExporter {
    /// Starts recording if the environment has an address for traces. `OTEL_TRACES_SAMPLER` selects which ones are
    /// kept. `instance` distinguishes processes of one service. Must be called inside a Tokio runtime.
    #[must_use]
    pub fn begin(service: &'static str, instance: Option<String>) -> StartedTraces<Self> {
        Self::sampled_by(None, service, instance)
    }

    /// Does the same as [`TraceExporter::begin`], with another sampler than the one from the environment.
    pub(crate) fn sampled_by(
        sampler: Option<Sampler>,
        service: &'static str,
        instance: Option<String>,
    ) -> StartedTraces<Self> {
        let Some(settings) = ExporterSettings::read() else {
            return StartedTraces { traces: None, remarks: Vec::new() };
        };
        let mut remarks = settings.remarks.clone();
        let exporter = match exporter(&settings) {
            Ok(exporter) => exporter,
            Err(error) => {
                remarks.push(format!("none are sent: {error:#}"));
                return StartedTraces { traces: None, remarks };
            }
        };
        let mut resource = Resource::builder();
        if std::env::var("OTEL_SERVICE_NAME").map_or(true, |name| name.is_empty()) {
            resource = resource.with_service_name(service);
        }
        if let Some(instance) = instance {
            resource = resource.with_attribute(KeyValue::new("service.instance.id", instance));
        }
        StartedTraces { traces: Some(Self::sending(exporter, resource.build(), sampler)), remarks }
    }

    /// Records traces for this collector and ignores the environment's address. Must be called inside a Tokio runtime.
    ///
    /// # Errors
    /// If `endpoint` is not an address.
    pub fn to(endpoint: &str, service: &'static str) -> anyhow::Result<Self> {
        let exporter = SpanExporter::builder().with_tonic().with_endpoint(endpoint).build();
        let exporter = exporter.with_context(|| format!("cannot send traces to {endpoint}"))?;
        Ok(Self::sending(exporter, Resource::builder().with_service_name(service).build(), None))
    }

    /// Without a sampler, the provider takes the one from the environment. The default records every trace.
    fn sending(exporter: SpanExporter, resource: Resource, sampler: Option<Sampler>) -> Self {
        let exporter = ReportingExporter { exporter, is_failing: AtomicBool::new(false) };
        let mut provider = SdkTracerProvider::builder().with_batch_exporter(exporter).with_resource(resource);
        if let Some(sampler) = sampler {
            provider = provider.with_sampler(sampler);
        }
        Self { provider: provider.build() }
    }

    pub(crate) fn tracer(&self, name: &'static str) -> SdkTracer {
        self.provider.tracer(name)
    }

    /// Returns the layer that records the spans with this target. Spans of libraries and log lines are not part of
    /// traces.
    pub fn layer<S>(&self, tracer: &'static str, target: &'static str) -> impl Layer<S> + Send + Sync + use<S>
    where
        S: Subscriber + for<'span> LookupSpan<'span> + Send + Sync,
    {
        let ours = Targets::new().with_target(target, LevelFilter::INFO);
        tracing_opentelemetry::layer().with_tracer(self.tracer(tracer)).with_location(false).with_filter(ours)
    }

    /// Sends the remaining spans, with a time limit.
    pub async fn end(self) {
        // If the collector is unreachable, only traces are lost.
        let _ = tokio::task::spawn_blocking(move || self.provider.shutdown()).await;
    }
}

/// Returns the exporter for the environment's address. It connects later, and again after a failure.
fn exporter(settings: &ExporterSettings) -> anyhow::Result<SpanExporter> {
    let mut exporter = SpanExporter::builder().with_tonic();
    if settings.is_secure {
        exporter = exporter.with_tls_config(tls(settings)?);
    }
    exporter.build().context("the address of the collector cannot be used")
}

fn tls(settings: &ExporterSettings) -> anyhow::Result<ClientTlsConfig> {
    let read = |path: &String| {
        let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {path}"))?;
        // Some editors begin a file with a byte-order mark.
        anyhow::Ok(text.trim_start_matches('\u{FEFF}').to_owned())
    };
    let mut tls = ClientTlsConfig::new();
    tls = match &settings.authority {
        Some(path) => tls.ca_certificate(Certificate::from_pem(read(path)?)),
        None => tls.with_native_roots(),
    };
    if let Some((certificate, key)) = &settings.client {
        tls = tls.identity(Identity::from_pem(read(certificate)?, read(key)?));
    }
    Ok(tls)
}

/// Logs when traces cannot be sent, and when they can again. The library itself drops them in silence.
#[derive(Debug)]
struct ReportingExporter {
    exporter: SpanExporter,
    is_failing: AtomicBool,
}

impl Exporter for ReportingExporter {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        let outcome = self.exporter.export(batch).await;
        let was_failing = self.is_failing.swap(outcome.is_err(), Ordering::Relaxed);
        match &outcome {
            Err(error) if !was_failing => tracing::warn!(%error, "cannot send traces, will retry; some are lost"),
            Ok(()) if was_failing => tracing::info!("traces are sent again"),
            Ok(()) | Err(_) => {}
        }
        outcome
    }

    fn shutdown_with_timeout(&self, timeout: Duration) -> OTelSdkResult {
        self.exporter.shutdown_with_timeout(timeout)
    }

    fn force_flush(&self) -> OTelSdkResult {
        self.exporter.force_flush()
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.exporter.set_resource(resource);
    }
}
