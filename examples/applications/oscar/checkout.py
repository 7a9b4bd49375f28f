from django.urls import path
from oscar.apps.checkout.apps import CheckoutConfig


class WithStripe(CheckoutConfig):
    """Oscar's checkout, in which the buyer pays on Stripe's page, and then comes back to place the order."""

    def get_urls(self):
        from oscar_stripe_sca import views  # they need the models, which are loaded by now
        self.payment_details_view = views.StripeSCAPaymentDetailsView
        return super().get_urls() + [path('paid/<int:basket_id>/', views.StripeSCASuccessResponseView.as_view(), name='stripe-preview')]
